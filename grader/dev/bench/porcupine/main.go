// Judges the histories on its standard input with Porcupine, and prints each one's verdict and shortest time in
// milliseconds. See ../porcupine.ts.
package main

import (
	"encoding/json"
	"hash/fnv"
	"math"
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

type result struct {
	Verdict string  `json:"verdict"`
	Ms      float64 `json:"ms"`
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
	var request struct {
		Rounds    int
		Enough    float64
		Histories [][]event
	}
	if err := json.NewDecoder(os.Stdin).Decode(&request); err != nil {
		panic(err)
	}
	results := []result{}
	for _, history := range request.Histories {
		events := make([]porcupine.Event, len(history))
		for i, it := range history {
			events[i] = porcupine.Event{Kind: porcupine.ReturnEvent, Value: it.Output, Id: it.ID}
			if it.Input != nil {
				events[i].Kind, events[i].Value = porcupine.CallEvent, *it.Input
			}
		}
		verdict, best, spent := porcupine.Unknown, math.Inf(1), 0.0
		for round := 0; round < request.Rounds && spent < request.Enough; round++ {
			from := time.Now()
			verdict = porcupine.CheckEventsTimeout(store, events, time.Minute)
			ms := float64(time.Since(from).Nanoseconds()) / 1e6
			best, spent = math.Min(best, ms), spent+ms
		}
		results = append(results, result{string(verdict), best})
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		panic(err)
	}
}
