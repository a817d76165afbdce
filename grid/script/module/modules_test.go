package module

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// plans is a fake outbox that counts the job plans sent through it.
type plans int

func (p *plans) Send(grid.Slot, grid.Kind, []byte) { *p++ }

func begin(fields int, version uint64) []byte {
	return pack.AppendUint(pack.AppendArray(nil, fields), version)
}

func stage(archive string) []byte  { return pack.AppendBytes([]byte{0x91}, []byte(archive)) }
func commit(version uint64) []byte { return new(job.Plan).Append(begin(2, version)) }

func publish(was uint64) []byte {
	return new(job.Plan).Append(pack.AppendBytes(begin(3, was), []byte("first")))
}

// TestVersions applies the deployment steps in valid and invalid orders.
func TestVersions(t *testing.T) {
	s, sent := New(), plans(0)
	turn := &grid.Turn{Outbox: &sent, FeatureLevel: 2}
	for i, x := range []struct {
		kind            grid.Kind
		body            []byte
		refused         bool
		version, staged uint64
	}{
		{kindPublish, publish(0), false, 1, 0},
		{kindPublish, publish(0), true, 1, 0}, // rejected, because version 1 was published first
		{kindStage, stage("a"), false, 1, 2},
		{kindStage, stage("b"), true, 1, 2},
		{kindAbort, begin(1, 2), false, 1, 0},
		{kindCommit, commit(2), true, 1, 0},
		{kindStage, stage("b"), false, 1, 3},
		{kindAbort, begin(1, 2), false, 1, 3},
		{kindCommit, commit(3), false, 3, 0},
		{kindCommit, commit(3), false, 3, 0},
		{kindStage, stage(string(make([]byte, PartBytesMax+1))), true, 3, 0},
		{kindStage, stage(string(make([]byte, PartBytesMax))), false, 3, 4},
	} {
		_, err := s.Apply(turn, x.kind, x.body, nil)
		s = gridtest.Recode(t, Decode, s)
		if got := s.status(); (err != nil) != x.refused || got.Version != x.version || got.Staged != x.staged {
			t.Fatalf("step %d: %+v, %v", i, got, err)
		}
	}
	if s.Tick(&grid.Turn{Stamp: s.Due()}); s.staged.number != 0 || s.current.archive != "b" || sent != 2 {
		t.Errorf("in the end version %d is staged, and %d plans were sent", s.staged.number, sent)
	}
}

func checksum(n byte) []byte { return bytes.Repeat([]byte{n}, sha256.Size) }

func uploadOf(n byte) []byte {
	return pack.AppendBytes(pack.AppendBytes([]byte{0x92}, checksum(n)), []byte{n})
}

func TestUploadsAreBoundedAndExpire(t *testing.T) {
	s := New()
	apply := func(kind grid.Kind, body []byte, want error) {
		t.Helper()
		if _, err := s.Apply(&grid.Turn{Outbox: new(plans), FeatureLevel: partsLevel}, kind, body, nil); err != want {
			t.Fatalf("got %v, want %v", err, want)
		}
		s = gridtest.Recode(t, Decode, s)
	}
	for n := range byte(uploadsMax + 1) {
		apply(kindUpload, uploadOf(n), nil)
		apply(kindUpload, uploadOf(n), nil)
	}
	stageWithOnePart := pack.AppendArray(pack.AppendBytes([]byte{0x92}, []byte("a")), 1)
	apply(kindStage, pack.AppendBytes(stageWithOnePart, checksum(0)), errUpload)
	apply(kindStage, pack.AppendBytes(stageWithOnePart, checksum(1)), nil)
	apply(kindCommit, commit(1), nil)
	due := s.Due()
	s.Tick(&grid.Turn{Stamp: due})
	if due != StagedMax.Microseconds() || len(s.uploads) != 0 || !slices.Equal(s.current.rest, []string{"\x01"}) {
		t.Errorf("at %d: %+v", due, s)
	}
}

func FuzzCommands(f *testing.F) {
	f.Add(uint16(kindUpload), uploadOf(1))
	f.Add(uint16(kindCommit), commit(1))
	f.Add(uint16(kindPublish), publish(0))
	f.Add(uint16(kindReport), (&Report{1, 2, 3, "why", []string{"sum"}}).append(nil))
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		s := &Modules{last: 1, staged: version{1, "a", nil}}
		_, _ = s.Apply(&grid.Turn{Outbox: new(plans), FeatureLevel: partsLevel}, grid.Kind(kind), body, nil)
		_, _ = s.Query(grid.Kind(kind), body, nil)
		gridtest.Recode(t, Decode, s)
	})
}

func FuzzDecode(f *testing.F) {
	gridtest.FuzzDecode(f, Decode, func(_ *testing.T, s *Modules) { _ = s.report(nil, Report{Node: 1}) },
		New(), &Modules{2, version{1, "a", nil}, version{2, "b", []string{"c"}}, 9, []Report{{2, 1, 2, "why", nil}},
			[]upload{{uploadCommand{string(checksum(1)), "c"}, 9}}, nil, nil})
}

func TestHistorySurvivesSnapshots(t *testing.T) {
	s := New()
	for version := uint64(1); version <= 3; version++ { // the first is from before the upgrade
		turn := &grid.Turn{Outbox: new(plans), FeatureLevel: min(3+version, historyLevel)}
		s.Apply(turn, kindStage, stage(" abc"[version:][:1]), nil)
		s.Apply(turn, kindCommit, commit(version), nil)
		s = gridtest.Recode(t, Decode, s)
	}
	var got []string
	for _, k := range s.history {
		got = append(got, k.parts...)
	}
	if !slices.Equal(got, []string{"c", "b", "a"}) {
		t.Errorf("the history has %q", got)
	}
}

// TestLog deploys the same files more often than the log holds, after an upgrade and a rollback.
func TestLog(t *testing.T) {
	s := New()
	turn := &grid.Turn{Outbox: new(plans), FeatureLevel: historyLevel}
	apply := func(kind grid.Kind, body []byte) {
		t.Helper()
		if _, err := s.Apply(turn, kind, body, nil); err != nil {
			t.Fatal(err)
		}
	}
	deploy := func(archives ...string) {
		for _, archive := range archives {
			turn.Stamp++
			apply(kindStage, stage(archive))
			apply(kindCommit, commit(s.last))
		}
		s = gridtest.Recode(t, Decode, s)
	}
	deploy("good", "bad", "bad")
	if len(s.log) != 0 || len(s.deploys()) != 2 {
		t.Fatalf("level 5 has changed: %+v", s)
	}
	turn.FeatureLevel = logLevel
	deploy("bad", "bad")
	before := s.Clone()
	apply(kindReject, begin(1, 5))
	deploy("bad")
	good := Checksum([]byte("good"))
	bad := Checksum([]byte("bad"))
	want := Log{{6, 6, bad, false}, {5, 5, bad, true}, {4, 4, bad, true}, {3, 3, bad, true}, {1, 1, good, false}}
	if !slices.Equal(s.log, want) || before.log.RolledBack(bad) != 0 {
		t.Fatalf("the log is %+v, and its earlier copy is %+v", s.log, before.log)
	}
	if r, err := s.archive(archiveQuery{version: 4}); r.part != "bad" {
		t.Errorf("version 4 has %q: %v", r.part, err)
	}
	deploy(slices.Repeat([]string{"bad"}, LogMax+10)...)
	if len(s.log) != LogMax || s.log.RolledBack(bad) != 5 || s.log.ChecksumOf(1) != good || len(s.history) != 2 {
		t.Errorf("the log has %d entries, and ends with %+v", len(s.log), s.log[len(s.log)-5:])
	}
}
