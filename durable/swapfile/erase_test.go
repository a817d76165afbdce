package swapfile

import (
	"bytes"
	"log/slog"
	"os"
	"runtime"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestFreedValuesAreErased(t *testing.T) {
	d, err := Open(vfs.Default, t.TempDir(), func(err error) { t.Error(err) }, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	live := d.Put([]byte("live"))
	d.Put([]byte("the first secret"))
	d.Put([]byte("the second secret"))
	f := d.files[0]
	defer f.Close()
	for freed := 0; freed < 2; runtime.GC() {
		d.mu.Lock()
		freed = len(f.free)
		d.mu.Unlock()
	}
	short := d.Put([]byte("short")) // reuses the start of one extent
	if err := d.EraseFreed(); err != nil {
		t.Fatal(err)
	}
	stored, err := os.ReadFile(f.path)
	if err != nil || bytes.Contains(stored, []byte("secret")) {
		t.Errorf("a freed value is left: %v", err)
	}
	if string(live.Bytes()) != "live" || string(short.Bytes()) != "short" {
		t.Error("a live value has changed")
	}
}
