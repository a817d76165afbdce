package record

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/record"
)

func TestMetrics(t *testing.T) {
	table := logs()
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	syncs := metrics.Read(s.Metrics).Get("throng_records_syncs_total").Value
	ctx, gaveUp := context.Background(), errors.New("given up")
	must(t, s.View(ctx, func(record.Reader) error { return nil }))
	must(t, s.Update(ctx, func(record.Tx) error { return nil }))
	if err := s.Update(ctx, func(record.Tx) error { return gaveUp }); !errors.Is(err, gaveUp) {
		t.Fatal(err)
	}
	must(t, s.Update(ctx, func(x record.Tx) error { return x.Put(table, logRow(1, 1, 1, 100)) }))
	r := metrics.Read(s.Metrics)
	for call, want := range map[string]uint64{"view": 1, "update": 3} {
		if got := r.Get("throng_records_seconds", call).Reading.Count(); got != want {
			t.Errorf("%d calls of %s, want %d", got, call, want)
		}
	}
	for name, want := range map[string]float64{
		"throng_records_failed_total": 1, "throng_records_written_total": 1, "throng_records_syncs_total": syncs + 1,
	} {
		if got := r.Get(name).Value; got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	if r.Get("throng_engine_memtable_bytes", "records").Value == 0 {
		t.Error("there is no memtable")
	}
	must(t, s.Close())
	if got := metrics.Read(s.Metrics).Get("throng_engine_memtable_bytes", "records"); got != nil {
		t.Errorf("closed: a memtable of %v bytes", got.Value)
	}
}
