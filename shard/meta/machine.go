package meta

import (
	"bufio"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// machineFormat is the version of the snapshot format. A snapshot is [format, applied index]
// followed by the topology.
const machineFormat = 1

// Machine is the state machine of the meta group.
type Machine struct {
	now atomic.Pointer[Topology] // the latest applied topology
	// last applied log index; used only by the goroutine that applies entries
	applied uint64
	changed func(*Topology)
}

// NewMachine returns a machine with an empty topology. The optional callback receives each new
// topology on the goroutine that applies entries, and must not block.
func NewMachine(changed func(*Topology)) *Machine {
	m := &Machine{changed: changed}
	m.now.Store(&Topology{})
	return m
}

// Topology returns the latest applied topology, whose Version is 0 before bootstrap. It is safe for
// concurrent use.
func (m *Machine) Topology() *Topology { return m.now.Load() }

// Apply executes a log entry's commands in order. It produces no pushes. An error means that the
// entry cannot be decoded and the node must stop. Only one goroutine may apply entries.
func (m *Machine) Apply(
	index uint64, e *shard.Entry, results shard.Results, _ *grid.Effects,
) error {
	m.applied = index
	var c slot.Command
	for {
		more, err := e.Next(&c)
		if err != nil || !more {
			return err
		}
		results.Done(m.apply(e, &c, results.Buffer()))
	}
}

// apply executes a command, and appends its outcome.
func (m *Machine) apply(entry *shard.Entry, c *slot.Command, out []byte) []byte {
	before := m.now.Load()
	next, reply, err := before, Reply{}, error(nil)
	var command Command
	if command, err = Decode(c.Kind, c.Body); err == nil {
		next, reply, err = before.applied(command, entry.At)
	}
	if next != before {
		m.put(next)
	}
	if err != nil {
		e := fault.Of(err)
		return e.Append(append(out, byte(e.Code)))
	}
	return reply.Append(append(out, byte(fault.OK)))
}

// put publishes a new topology.
func (m *Machine) put(t *Topology) {
	m.now.Store(t)
	if m.changed != nil {
		m.changed(t)
	}
}

// Query appends the reply to KindTopology, the only query. On failure it returns out unchanged and
// a *fault.Error. It is safe for concurrent use.
func (m *Machine) Query(_ grid.Slot, kind grid.Kind, _, out []byte) ([]byte, error) {
	if kind != KindTopology {
		return out, fault.New(fault.Unimplemented,
			"the meta group has no query of kind %#04x; run a newer version", uint16(kind))
	}
	return pack.AppendBytes(pack.AppendArray(out, 1), m.Topology().Append(nil)), nil
}

// Applied returns the last applied log index, which snapshots preserve. Call it only on the
// goroutine that applies entries.
func (m *Machine) Applied() uint64 { return m.applied }

// Digest returns a hash of the whole state, equal for equal states. It is safe for concurrent use.
func (m *Machine) Digest() uint64 { return xxhash.Sum64(m.Topology().Append(nil)) }

// Snapshot captures the current state. The returned function writes that state, returns its size,
// and may run on any goroutine. Call Snapshot only on the goroutine that applies entries.
func (m *Machine) Snapshot() func(io.Writer) (int64, error) {
	t, applied := m.Topology(), m.applied
	return func(w io.Writer) (int64, error) {
		c := &shard.ByteCounter{W: w}
		e := pack.NewEncoder(c)
		b := pack.AppendUint(pack.AppendArray(e.Begin(), 2), machineFormat)
		e.End(pack.AppendUint(b, applied))
		t.encode(e)
		if err := e.Flush(); err != nil {
			return 0, fmt.Errorf("encode a snapshot of the topology: %w", err)
		}
		return c.N, nil
	}
}

// Reset empties the machine after its replica is dropped. Call it only on the goroutine that
// applies entries.
func (m *Machine) Reset() {
	m.applied = 0
	m.put(&Topology{})
}

// Decode replaces the state with a snapshot and returns the snapshot's size. On error the machine
// is unchanged. Call Decode only on the goroutine that applies entries.
func (m *Machine) Decode(r io.Reader) (int64, error) {
	c := &shard.ByteCounter{R: bufio.NewReader(r)}
	d := pack.NewDecoder(c)
	in := d.Next()
	more := in.Fields(2)
	format, applied := in.Uint(), in.Uint()
	err := in.End(more)
	if err == nil && format != machineFormat {
		err = fmt.Errorf("format %d, this program reads %d; run a newer one", format, machineFormat)
	}
	var t *Topology
	if err == nil {
		t, err = decodeTopology(d)
	}
	if err != nil {
		return 0, fmt.Errorf("decode a snapshot of the topology: %w", err)
	}
	m.applied = applied
	m.put(t)
	return c.N, nil
}
