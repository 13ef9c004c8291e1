// Judges the history on its standard input with Porcupine, and prints the verdict. See ../porcupine.ts.
package main

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type input struct {
	Key, Kind, Value, From, To string
}

// An output is nil when the answer is unknown.
type event struct {
	ID     int
	Input  *input
	Output *string
}

func perKey(events []porcupine.Event) [][]porcupine.Event {
	places, keys, parts := map[string]int{}, map[int]string{}, [][]porcupine.Event{}
	for _, it := range events {
		if it.Kind == porcupine.CallEvent {
			keys[it.Id] = it.Value.(input).Key
		}
		place, known := places[keys[it.Id]]
		if !known {
			place = len(parts)
			places[keys[it.Id]] = place
			parts = append(parts, nil)
		}
		parts[place] = append(parts[place], it)
	}
	return parts
}

func step(state, in, out interface{}) (bool, interface{}) {
	now, asked, answer := state.(string), in.(input), out.(*string)
	switch asked.Kind {
	case "read":
		return answer == nil || *answer == now, now
	case "write":
		return true, asked.Value
	case "append":
		return true, now + asked.Value
	default: // cas
		swaps := now == asked.From
		if answer != nil && (*answer == "true") != swaps {
			return false, now
		}
		if swaps {
			return true, asked.To
		}
		return true, now
	}
}

var store = porcupine.Model{
	PartitionEvent: perKey,
	Init:           func() interface{} { return "" },
	Step:           step,
	Hash: func(state interface{}) uint64 {
		hash := fnv.New64a()
		hash.Write([]byte(state.(string)))
		return hash.Sum64()
	},
}

func main() {
	var history []event
	if err := json.NewDecoder(os.Stdin).Decode(&history); err != nil {
		panic(err)
	}
	events := make([]porcupine.Event, len(history))
	for i, it := range history {
		events[i] = porcupine.Event{Kind: porcupine.ReturnEvent, Value: it.Output, Id: it.ID}
		if it.Input != nil {
			events[i].Kind, events[i].Value = porcupine.CallEvent, *it.Input
		}
	}
	fmt.Println(porcupine.CheckEventsTimeout(store, events, time.Minute))
}
