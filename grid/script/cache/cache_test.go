package cache

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestTTL(t *testing.T) {
	now := time.Unix(0, 0)
	c := New(func() time.Time { return now }, 1)
	c.Put("short", Value{Text: "x"}, time.Second)
	c.Put("long", Value{Text: "x"}, 0)
	now = now.Add(time.Second - 1)
	if _, is := c.Get("short"); !is {
		t.Error("it is gone too early")
	}
	now = now.Add(1)
	if _, is := c.Get("short"); is {
		t.Error("it is there too long")
	}
	if _, is := c.Get("long"); !is {
		t.Error("what has no end is gone")
	}
}

// TestBounds checks that a full cache evicts the oldest entry that has not been read.
func TestBounds(t *testing.T) {
	c := New(time.Now, 1)
	for i := range EntriesMax {
		c.Put(fmt.Sprint(i), Value{Text: "x"}, 0)
	}
	c.Get("0")
	c.Put("more", Value{Text: "x"}, 0)
	if _, is := c.Get("1"); is || c.entries.Load() != EntriesMax {
		t.Errorf("%d values", c.entries.Load())
	}
	if _, is := c.Get("0"); !is {
		t.Error("what was asked for just now is gone")
	}
	large := Value{Text: strings.Repeat("x", EntryBytesMax-2)}
	for i := range BytesMax/EntryBytesMax + 2 {
		if err := c.Put(fmt.Sprint(i%90), large, 0); err != nil {
			t.Fatal(err)
		}
	}
	keys := 0
	for range c.byKey.Range {
		keys++
	}
	if c.bytes.Load() > BytesMax || c.bytes.Load() < BytesMax-EntryBytesMax || c.entries.Load() != int64(keys) {
		t.Errorf("%d bytes", c.bytes.Load())
	}
	if c.Put("key", large, 0) == nil {
		t.Error("one value may have any size")
	}
	c.Clear()
	if _, is := c.Get("1"); is || c.bytes.Load() != 0 || c.entries.Load() != 0 {
		t.Error("something is left")
	}
}

// TestConcurrent uses a cache from several goroutines, so that the race detector can check its locking.
func TestConcurrent(t *testing.T) {
	c := New(time.Now, 64)
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for i := range 1000 {
				key := fmt.Sprint(i % 7)
				c.Put(key, Value{Text: key}, time.Duration(i%2))
				if v, is := c.Get(key); is && v.Text != key {
					t.Errorf("%s has %s", key, v.Text)
				}
				c.Delete(key)
			}
		})
	}
	all.Wait()
	if c.bytes.Load() != 0 {
		t.Errorf("%d bytes of nothing", c.bytes.Load())
	}
}

func TestStripesShareTheLimit(t *testing.T) {
	c := New(time.Now, 64)
	large := Value{Text: strings.Repeat("x", EntryBytesMax-2)}
	for i := range 40 {
		key := fmt.Sprint(i)
		c.Put(key, large, 0)
		if _, is := c.Get(key); !is || c.entries.Load() != min(int64(i+1), BytesMax/EntryBytesMax) {
			t.Fatalf("after %d values, the cache has %d, and the newest: %v", i+1, c.entries.Load(), is)
		}
	}
}
