package shard

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestMigrationForgetsOnlyOldErrorTexts(t *testing.T) {
	run := func(m *Machine, level uint64, c slot.Command) []byte {
		e := Entry{Level: level, At: 1, Count: 1}
		return apply(t, m, c.Append(e.AppendHead(nil)))[0]
	}
	create := leaderboard.CreateRequest{Board: "b"}
	accepted := slot.Command{Kind: leaderboard.KindCreate, Body: body(create.Fields(), create.Append),
		ID: grid.RequestID{Client: grid.ID{1}, Seq: 1, Low: 1}}
	submit := leaderboard.SubmitRequest{Board: "missing", Owner: grid.ID{1}}
	refused := slot.Command{Kind: leaderboard.KindSubmit, Body: body(submit.Fields(), submit.Append),
		ID: grid.RequestID{Client: grid.ID{1}, Seq: 2, Low: 1}}

	for level, wantForgotten := range map[uint64]bool{fixedErrorsLevel - 1: true, fixedErrorsLevel: false} {
		m := NewMachine()
		success := run(m, level, accepted)
		failure := run(m, level, refused)
		before := m.Clone()
		digest := before.Digest()

		retried := run(m, forgetErrorsLevel, refused)
		if fault.Code(retried[0]) != fault.NotFound || bytes.Equal(retried, failure) == wantForgotten {
			t.Errorf("level %d: the error %q is retried as %q", level, failure, retried)
		}
		if got := run(m, forgetErrorsLevel, accepted); !bytes.Equal(got, success) {
			t.Errorf("level %d: the reply %q is retried as %q", level, success, got)
		}
		if before.Digest() != digest || restored(t, m).Digest() != m.Digest() {
			t.Errorf("level %d: the migration has changed a clone, or its state does not survive a snapshot", level)
		}
	}
}
