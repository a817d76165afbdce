package wal

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// reading collects the settings, votes and first log indexes that are found during an inspection.
type reading struct {
	*Inspection
	settings *stable
	stables  map[uint32]*stable
	firsts   firstIndexes
}

// read scans and verifies all keys, as Open does.
func (x *Inspection) read() {
	r := &reading{Inspection: x, settings: newStable([]byte{settingPrefix}, "the node's settings"),
		stables: map[uint32]*stable{}, firsts: firstIndexes{}}
	from := byte(0)
	for _, prefix := range []byte{firstPrefix, entryPrefix, settingPrefix, stablePrefix} {
		r.scan(from, prefix, unknownValue) // report any key outside the known prefixes as damage
		from = prefix + 1
	}
	r.scan(from, 0xff, unknownValue)
	r.scan(settingPrefix, settingPrefix+1, r.settings.load)
	r.scan(firstPrefix, firstPrefix+1, r.loadFirst)
	r.scan(stablePrefix, stablePrefix+1, r.loadStable)
	x.Settings = r.settings.list()
	x.Damage.Add(r.settings.check(x.marks.settings, x.marks.clean))
	r.groups()
}

// scan runs the callback for every key whose first byte is in [from, to), and collects the errors.
func (r *reading) scan(from, to byte, load func(key, value []byte) error) {
	if from >= to {
		return
	}
	err := disk.Scan(r.pebble.DB, []byte{from}, []byte{to}, func(key, value []byte) error {
		r.Damage.Add(load(key, value))
		return nil
	})
	r.Damage.Add(r.pebble.Damage(err))
}

func unknownValue(key, _ []byte) error { return unknownKey(key) }

func (r *reading) loadFirst(key, value []byte) error {
	if len(key) != 5 {
		return unknownKey(key)
	}
	return r.firsts.load(key, value)
}

func (r *reading) loadStable(key, value []byte) error {
	if len(key) < 5 {
		return unknownKey(key)
	}
	return r.stable(groupOf(key)).load(key, value)
}

func (r *reading) stable(group uint32) *stable {
	s := r.stables[group]
	if s == nil {
		s = newVotes(group)
		r.stables[group] = s
	}
	return s
}

// groups inspects every Raft group that appears in Pebble or in the high-water marks file.
func (r *reading) groups() {
	known := map[uint32]groupMarks{}
	for _, g := range r.marks.groups {
		known[g.group] = g
	}
	all := slices.Concat(slices.Collect(maps.Keys(known)), r.withEntries(),
		slices.Collect(maps.Keys(r.firsts)), slices.Collect(maps.Keys(r.stables)))
	slices.Sort(all)
	all = slices.Compact(all)
	for _, g := range all {
		marks, ok := known[g]
		marks.group = g
		r.group(&marks, ok)
	}
	if r.marks.clean && len(all) != len(known) {
		r.Damage.Add(disk.Corrupt("the log", fmt.Sprintf(
			"%d groups found, %d were there when it was closed", len(all), len(known))))
	}
}

// withEntries returns the groups that have entries.
func (r *reading) withEntries() (groups []uint32) {
	it, err := r.pebble.NewIter(&pebble.IterOptions{
		LowerBound: []byte{entryPrefix}, UpperBound: []byte{entryPrefix + 1}})
	if err != nil {
		r.Damage.Add(err)
		return nil
	}
	for ok := it.First(); ok; {
		if len(it.Key()) < 5 {
			ok = it.Next() // skip a malformed key
			continue
		}
		g := groupOf(it.Key())
		groups = append(groups, g)
		ok = it.SeekGE(appendEntryEnd(nil, g, ^uint64(0)))
	}
	r.Damage.Add(r.pebble.Damage(errors.Join(it.Error(), it.Close())))
	return groups
}

// group reads one Raft group's entries. If the known argument is true, it also checks that they
// cover the index range recorded in the high-water marks file.
func (r *reading) group(marks *groupMarks, known bool) {
	e := Extent{Group: marks.group, KnownFirst: marks.first, KnownLast: marks.last}
	// If iteration fails, entries are looked up one at a time, from the lowest index that the group
	// should have.
	e.begin = cmp.Or(r.firsts[e.Group], e.KnownFirst, 1)
	r.entries(&e, 0, ^uint64(0), func(f Found) bool {
		if f.Wrong != "" {
			r.Damage.Add(disk.Corrupt(f.name(e.Group), f.Wrong))
		} else {
			e.Entries++
			e.Bytes += int64(f.Bytes)
			e.Term = f.Entry.Term
		}
		e.First, e.Last = cmp.Or(e.First, f.Index), f.To
		return true
	})
	r.Damage.Add(r.firsts.check(e.Group, e.First, e.Last))
	if known {
		r.Damage.Add(marks.check(e.First, e.Last, r.stable(e.Group), r.marks.clean))
	}
	e.Values = r.stable(e.Group).list()
	r.Groups = append(r.Groups, e)
}
