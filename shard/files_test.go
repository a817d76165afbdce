package shard

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
)

// partsByFiles returns the parts of the game's slot, and their checksum.
func (g *oldGame) partsByFiles() (all [][]byte, sum uint64) {
	parts := Parts{Send: func(_ uint64, data []byte) error {
		all = append(all, data)
		return nil
	}}
	g.must(parts.Copy(g.slots.get(g.slot), nil))
	return all, parts.Sum
}

// newTarget returns an empty shard that has the game's files.
func (g *oldGame) newTarget() *oldGame {
	target := &oldGame{Machine: NewMachine(), t: g.t, slot: g.slot}
	target.UseSegments(g.segments)
	g.t.Cleanup(target.Close)
	return target
}

func (g *oldGame) step(kind grid.Kind, b slot.Move) {
	b.Epoch = 2
	g.do(kind, b.Append(nil))
}

func TestMoveLogsOnlyReferences(t *testing.T) {
	logged := func(periods int) (bytes int) {
		g := newOldGame(t, new(gridtest.Segments))
		g.playDays(periods, 30, 4000)
		g.deleteUser(7)
		target := g.newTarget()
		parts, sum := g.partsByFiles()
		for i, data := range parts {
			target.step(slot.KindMovePart, slot.Move{Number: uint64(i), Data: data})
			bytes += len(data)
		}
		target.step(slot.KindMoveInstall, slot.Move{Number: uint64(len(parts)), Sum: sum})
		target.step(slot.KindMoveActivate, slot.Move{})
		if target.slots.get(g.slot).Digest() != g.slots.get(g.slot).Digest() {
			t.Errorf("with %d periods, the move has changed the slot", periods)
		}
		return bytes
	}
	few, many := logged(10), logged(700)
	t.Logf("a move logs %d bytes with 10 periods, and %d with 700", few, many)
	// A period has 120,000 bytes. Its reference includes the deleted player, and its reset has left a job in the slot.
	if few > 2500 || many-few > 690*160 {
		t.Error("the log has more than references")
	}
}

func TestSnapshotBetweenPartsKeepsTheirFiles(t *testing.T) {
	g := newOldGame(t, new(gridtest.Segments))
	g.playDays(700, 3, 4000)
	parts, sum := g.partsByFiles()
	target := g.newTarget()
	target.step(slot.KindMovePart, slot.Move{Data: parts[0]})

	var own, backup bytes.Buffer
	referred := 0
	_, err := target.Clone().EncodeOwn(&own, func(segment.File) { referred++ })
	g.must(err)
	restarted := g.newTarget()
	_, loaded, err := restarted.DecodeOwn(&own)
	g.must(err)
	if referred == 0 || len(loaded) < referred {
		t.Errorf("the snapshot refers to %d files, and loading it opens %d", referred, len(loaded))
	}

	_, err = target.Clone().Encode(&backup)
	g.must(err)
	content, err := ReadDigest(&backup, nil, nil)
	if err != nil || content.Digest != target.Digest() {
		t.Errorf("a backup cannot be read without the files: %v", err)
	}

	for i, data := range parts {
		restarted.step(slot.KindMovePart, slot.Move{Number: uint64(i), Data: data})
	}
	restarted.step(slot.KindMoveInstall, slot.Move{Number: uint64(len(parts)), Sum: sum})
	restarted.step(slot.KindMoveActivate, slot.Move{})
	if restarted.slots.get(g.slot).Digest() != g.slots.get(g.slot).Digest() {
		t.Error("the move has changed the slot")
	}
}
