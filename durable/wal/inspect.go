package wal

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// Values of Inspection.Marks. They describe the high-water marks file, which records where each log
// ends.
const (
	MarksClean   = "clean"   // the node stopped cleanly, so the recorded log ends are exact
	MarksRunning = "running" // the node is running or crashed; logs may be longer than recorded
	MarksMissing = "missing" // the high-water marks file is missing or damaged
)

// Inspection is a read-only scan of a log that collects errors and continues. It is not safe for
// concurrent use.
type Inspection struct {
	Marks    string       // MarksClean, MarksRunning or MarksMissing
	Settings []Value      // node settings, sorted by name
	Groups   []Extent     // sorted by group number
	Damage   disk.Damages // corruption found

	marks  marks
	pebble *disk.View // nil if Pebble was not opened
}

// Value is a node setting or an entry in a Raft group's stable store.
type Value struct {
	Name string
	Seq  uint64 // sequence number of the write that stored this value
	Data []byte // nil if only the high-water marks file was read
}

// Extent summarizes one group's log.
type Extent struct {
	Group       uint32
	First, Last uint64 // log indexes; 0 if empty
	Entries     uint64
	Bytes       int64  // stored size of the entries
	Term        uint64 // term of the last entry
	// KnownFirst and KnownLast are the log's first and last indexes according to the high-water
	// marks file. They are exact after a clean stop. Otherwise KnownLast is a lower bound.
	KnownFirst, KnownLast uint64
	Values                []Value // the group's Raft term and vote, sorted by name

	begin uint64 // the lowest index at which to look for entries
}

// Inspect scans the whole log of a stopped node. It fails if there is none or a newer release wrote
// it.
func Inspect(fs vfs.FS, dir string) (*Inspection, error) {
	x, err := InspectMarks(fs, dir)
	if err != nil {
		return nil, err
	}
	if x.Marks == MarksMissing {
		has, err := holdsLog(fs, dir)
		if err == nil && !has {
			err = fmt.Errorf("there is no log in %s", dir)
		}
		if err != nil {
			return nil, err
		}
	}
	if x.Marks == MarksMissing && x.Damage.Count == 0 {
		x.Damage.Add(disk.Corrupt(dir, "it holds a log but no file "+marksName))
	}
	logs := fs.PathJoin(dir, logName)
	if err := x.Damage.Collect(verifyFiles(fs, logs)); err != nil {
		return nil, err
	}
	x.pebble, err = disk.OpenView(fs, logs)
	if err != nil {
		return x, x.Damage.Collect(err)
	}
	x.Settings, x.Groups = nil, nil
	x.pebble.VerifyTables(x.Damage.Add)
	x.read()
	return x, nil
}

// InspectMarks describes the Raft logs without opening Pebble. It reads only the high-water marks
// file, which records where each log ends, so it works while the node is running.
func InspectMarks(fs vfs.FS, dir string) (*Inspection, error) {
	x := &Inspection{Marks: MarksMissing}
	var found bool
	var err error
	if x.marks, found, err = readMarks(fs, dir); err != nil {
		return x, x.Damage.Collect(err)
	}
	switch {
	case found && x.marks.clean:
		x.Marks = MarksClean
	case found:
		x.Marks = MarksRunning
	}
	x.Settings = knownValues(x.marks.settings)
	for _, g := range x.marks.groups {
		x.Groups = append(x.Groups, Extent{Group: g.group, KnownFirst: g.first,
			KnownLast: g.last, Values: knownValues(g.stable)})
	}
	return x, nil
}

// knownValues lists the votes or settings named in the high-water marks file. Each result has a
// name and a sequence number, but no data.
func knownValues(keys []keyMark) (values []Value) {
	for _, k := range keys {
		values = append(values, Value{Name: k.key, Seq: k.seq})
	}
	return values
}

// Close releases the files.
func (x *Inspection) Close() error {
	if x.pebble == nil {
		return nil
	}
	return x.pebble.Close()
}
