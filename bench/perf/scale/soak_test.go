package scale

import (
	"bytes"
	"runtime"
	"runtime/pprof"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

func TestSoakVerdict(t *testing.T) {
	for _, c := range []struct {
		name, part string
		minutes    time.Duration
		leak       float64 // bytes per departed player
		ok, judged bool
	}{
		{"flat", "grid/chat", 28, 0, true, true},
		{"small leak", "grid/chat", 30, 32, false, true},
		{"leak in the caches", cachesPart, 30, 500, false, true},
		{"leak in the accounts", accountsPart, 30, 200, false, true},
		{"short", "grid/chat", 20, 1000, true, false},
	} {
		var samples []sample
		for at := time.Duration(0); at <= c.minutes*time.Minute; at += sampleEvery {
			n := 100 * at.Seconds()
			heap := map[string]float64{accountsPart: 150 * n, cachesPart: 60 << 20, "warming": 900 * min(n, 60_000)}
			heap[c.part] += c.leak * n
			samples = append(samples, sample{at: at, departed: n, heap: heap})
		}
		samples[len(samples)-1].heap["snapshot"] = 30 << 20
		r := report.New("soak")
		judge(r, samples)
		if r.OK != c.ok || strings.Contains(r.Checks[0].Name, "TOO SHORT") == c.judged {
			t.Errorf("%s: %+v", c.name, r.Checks)
		}
	}
}

func TestHeapPartsFindsTheAllocatingPackage(t *testing.T) {
	held := bytes.Repeat([]byte{1}, 64<<20)
	runtime.GC()
	var profile bytes.Buffer
	if err := pprof.WriteHeapProfile(&profile); err != nil {
		t.Fatal(err)
	}
	parts, err := heapParts(profile.Bytes())
	if got := parts["bench/perf/scale"]; err != nil || got < 60<<20 || got > 80<<20 {
		t.Errorf("got %v, %v; want 64 MiB in this package", parts, err)
	}
	runtime.KeepAlive(held)
}

func FuzzProtoMessage(f *testing.F) {
	f.Add([]byte{8, 1, 10, 2, 3, 4})
	f.Fuzz(func(_ *testing.T, b []byte) { protoMessage(b).last(1) })
}

// TestPagesCountForTheirOwner checks that packed tables are attributed to the features that use them.
func TestPagesCountForTheirOwner(t *testing.T) {
	const own = "github.com/thronggrid/throng/"
	for caller, want := range map[string]string{
		"grid/account.(*table).set": accountsPart, "grid/session.(*Sessions).put": "grid/session",
	} {
		if got := partOf([]string{"slices.Grow[...]", own + "grid/core/packed.newPage", own + caller}); got != want {
			t.Errorf("a page of %s counts for %q, want %q", caller, got, want)
		}
	}
}
