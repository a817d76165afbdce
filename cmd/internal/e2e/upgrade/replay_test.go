package upgrade_test

// This file is also compiled in every release's source tree, so it must use only what they all have.

import (
	"bytes"

	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

// largeStateBytes is the size from which a state is too large for the repository.
const largeStateBytes = 256 << 10

// ruleLog is the log of one scenario in rules.txt. Each entry has one command.
type ruleLog struct {
	Kind    string // "shard", "outcomes" or "meta"
	Entries [][]byte
}

// replayed is what a state machine has made of a ruleLog.
type replayed struct {
	Outcomes   [][]byte
	Topology   []byte // only for the meta group
	Snapshot   []byte // only for a shard, and only if its state is not large
	LargeBytes int64  // the size of a large state
}

func (r *replayed) Buffer() []byte { return nil }

func (r *replayed) Done(outcome []byte) { r.Outcomes = append(r.Outcomes, outcome) }

// replay applies the log to an empty state machine.
func (l ruleLog) replay() (r replayed, err error) {
	slots, topology := shard.NewMachine(), meta.NewMachine(nil)
	apply := slots.Apply
	if l.Kind == "meta" {
		apply = topology.Apply
	}
	for i, data := range l.Entries {
		var entry shard.Entry
		if err := entry.Decode(data); err != nil {
			return r, err
		}
		if err := apply(uint64(i+1), &entry, &r, nil); err != nil {
			return r, err
		}
	}
	switch l.Kind {
	case "outcomes":
		return r, nil
	case "meta":
		return replayed{Topology: topology.Topology().Append(nil)}, nil // it stores no outcomes
	}
	var snapshot bytes.Buffer
	size, err := slots.Clone().Encode(&snapshot)
	if size < largeStateBytes {
		r.Snapshot = snapshot.Bytes()
	} else {
		r.LargeBytes = size
	}
	return r, err
}
