//go:build js && wasm

// etcd's raft library as one JavaScript function, etcdRaft: it takes a call as JSON, and returns what the server must then
// store, send and apply. ../library.ts has the same types.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"syscall/js"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type call struct {
	Kind      string
	ID        uint64
	Message   pb.Message
	Data      []byte
	HardState pb.HardState
	Snapshot  pb.Snapshot
	Entries   []pb.Entry
	MaxBytes  uint64
}

type ready struct {
	Snapshot  pb.Snapshot      `json:"snapshot"`
	Entries   []pb.Entry       `json:"entries,omitempty"`
	Committed []pb.Entry       `json:"committed,omitempty"`
	Messages  []pb.Message     `json:"messages,omitempty"`
	Reads     []raft.ReadState `json:"reads,omitempty"`
}

type answer struct {
	pb.HardState
	State   string  `json:"state"`
	Leader  uint64  `json:"leader"`
	Readies []ready `json:"readies,omitempty"`
	Error   string  `json:"error,omitempty"`
}

type server struct {
	*raft.RawNode
	storage *raft.MemoryStorage
}

var servers = map[uint64]server{}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// The voters come from the snapshot, which may be an empty one at index 0.
type withVoters struct {
	*raft.MemoryStorage
	boot call
}

func (s withVoters) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.boot.HardState, s.boot.Snapshot.Metadata.ConfState, nil
}

func boot(c call) server {
	storage := raft.NewMemoryStorage()
	if !raft.IsEmptySnap(c.Snapshot) {
		check(storage.ApplySnapshot(c.Snapshot))
	}
	check(storage.Append(c.Entries))
	node, err := raft.NewRawNode(&raft.Config{
		ID:              c.ID,
		Storage:         withVoters{storage, c},
		HeartbeatTick:   1,
		ElectionTick:    2, // only leaders tick: the library's own timeouts come from crypto/rand, which would make runs irreproducible
		MaxSizePerMsg:   c.MaxBytes,
		MaxInflightMsgs: 16,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},

		// The default is MaxSizePerMsg, but the adapter answers reads without waiting for later entries to be applied.
		MaxCommittedSizePerReady: math.MaxUint64,
	})
	check(err)
	return server{node, storage}
}

func handle(c call) (result answer) {
	defer func() {
		if reason := recover(); reason != nil {
			result.Error = fmt.Sprint(reason)
		}
	}()
	s := servers[c.ID]
	switch c.Kind {
	case "boot":
		s = boot(c)
		servers[c.ID] = s
	case "step":
		check(s.Step(c.Message))
	case "campaign":
		check(s.Campaign())
	case "tick":
		// The library waits to be told that a snapshot was lost. If no snapshot is in flight, this does nothing.
		for id := range s.Status().Progress {
			s.ReportSnapshot(id, raft.SnapshotFailure)
		}
		s.Tick()
	case "propose":
		check(s.Propose(c.Data))
	case "read":
		s.ReadIndex(c.Data)
	case "compact":
		meta := c.Snapshot.Metadata
		_, err := s.storage.CreateSnapshot(meta.Index, &meta.ConfState, c.Snapshot.Data)
		check(err)
		check(s.storage.Compact(meta.Index))
	}
	for s.HasReady() {
		r := s.Ready()
		if !raft.IsEmptySnap(r.Snapshot) {
			check(s.storage.ApplySnapshot(r.Snapshot))
		}
		check(s.storage.Append(r.Entries))
		result.Readies = append(result.Readies, ready{r.Snapshot, r.Entries, r.CommittedEntries, r.Messages, r.ReadStates})
		s.Advance(r)
	}
	status := s.BasicStatus()
	result.HardState, result.State, result.Leader = status.HardState, status.RaftState.String(), status.Lead
	return result
}

func main() {
	js.Global().Set("etcdRaft", js.FuncOf(func(_ js.Value, args []js.Value) any {
		var c call
		check(json.Unmarshal([]byte(args[0].String()), &c))
		text, err := json.Marshal(handle(c))
		check(err)
		return string(text)
	}))
	select {}
}
