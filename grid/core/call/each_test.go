package call

import (
	"errors"
	"sync/atomic"
	"testing"
)

// TestEach checks that Each visits every index once, and starts no more calls after an error or a panic.
func TestEach(t *testing.T) {
	const n = 100
	did := make([]atomic.Int32, n)
	once := func(i int) error { did[i].Add(1); return nil }
	if err := Each(n, once); err != nil {
		t.Error(err)
	}
	for i := range did {
		if times := did[i].Load(); times != 1 {
			t.Errorf("%d was called %d times", i, times)
		}
	}
	if err := Each(0, once); err != nil {
		t.Error(err)
	}
	wrong := errors.New("wrong")
	var calls atomic.Int32
	if err := Each(n, func(int) error { calls.Add(1); return wrong }); err != wrong || calls.Load() > eachAtOnce {
		t.Errorf("%v after %d calls", err, calls.Load())
	}
	defer func() {
		if cause := recover(); cause == nil {
			t.Error("a panic is lost")
		}
	}()
	_ = Each(n, func(i int) error { return []error{nil}[i] })
}
