package storage_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

func TestMain(m *testing.M) { program.Main(m) }

const (
	clients  = 100
	objects  = 20
	together = 3 // objects per batch
	kills    = 6
	between  = 150 // acknowledged batches between kills
)

// value is the content of a test object. By names the write batch that stored this value, and After names the batch
// that stored the previous value.
type value struct{ By, After string }

// batch records one atomic write of several objects, and the error that the client received.
type batch struct {
	after map[string]string // for each object key, the batch that wrote the value being replaced
	err   error
}

// history records every write batch that the test's clients sent, keyed by the batch's name.
type history struct {
	sync.Mutex
	batches map[string]*batch
	acked   int
	next    chan struct{} // signals that the next kill is due
	over    bool
}

// note records the outcome of a batch of storage writes, and reports whether the client should keep writing.
func (h *history) note(name string, b *batch) (more bool) {
	h.Lock()
	defer h.Unlock()
	h.batches[name] = b
	if b.err == nil {
		if h.acked++; h.acked%between == 0 {
			h.next <- struct{}{}
		}
	}
	return !h.over
}

// TestConflictsAndKills has clients write overlapping conditional batches while the server is killed repeatedly. Each
// batch must be applied atomically and at most once, consistently with its reply, and the history must be serializable.
func TestConflictsAndKills(t *testing.T) {
	dir, addr := t.TempDir(), program.FreeAddr(t)
	kill := start(t, dir, addr)
	h := &history{batches: map[string]*batch{}, next: make(chan struct{}, 1000)}
	studio := program.DialBackend(t, addr, dir)
	first := make([]storage.Object, objects)
	for i := range first {
		first[i] = storage.Object{Collection: "shared", Key: fmt.Sprint(i), Value: `{}`, Version: storage.AnyNew}
	}
	if _, err := studio.WriteObjects(t.Context(), first...); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for i := range clients {
		c := program.DialBackend(t, addr, dir)
		all.Go(func() {
			for n := 0; write(t, c, h, fmt.Sprintf("%d/%d", i, n)); n++ {
			}
		})
	}
	for range kills {
		<-h.next
		kill()
		kill = start(t, dir, addr)
	}
	<-h.next
	h.Lock()
	h.over = true
	h.Unlock()
	all.Wait()
	verify(t, h, read(t, studio, slices.Collect(maps.Keys(names(first)))))
	kill()
}

func names(all []storage.Object) map[string]bool {
	out := map[string]bool{}
	for _, o := range all {
		out[o.Key] = true
	}
	return out
}

// start starts the server and returns a function that kills it.
func start(t *testing.T, dir, addr string) (kill func()) {
	t.Helper()
	cmd := exec.Command("throng", program.ServeArgs(dir, "--client-addr", addr)...)
	cmd.Stderr = os.Stderr
	stdout, err := cmd.StdoutPipe()
	program.Must(t, err)
	wait, err := program.StartChild(cmd)
	program.Must(t, err)
	ended := sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = wait()
	})
	t.Cleanup(ended)
	if line, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
		t.Fatalf("the server said %q, %v", line, err)
	}
	return ended
}

// read returns the storage objects with the given keys, or nil if the read fails.
func read(t *testing.T, c *client.Client, keys []string) []storage.Object {
	ids := make([]storage.ObjectID, len(keys))
	for i, key := range keys {
		ids[i] = storage.ObjectID{Collection: "shared", Key: key}
	}
	found, err := c.ReadObjects(t.Context(), ids...)
	if err == nil && len(found) != len(keys) {
		t.Errorf("%d of %d objects are there", len(found), len(keys))
	}
	return found
}

// write replaces a random set of storage objects in one batch, on condition that none has changed since it was read.
func write(t *testing.T, c *client.Client, h *history, name string) (more bool) {
	var keys []string
	for _, i := range rand.Perm(objects)[:together] {
		keys = append(keys, fmt.Sprint(i))
	}
	found, b := read(t, c, keys), &batch{after: map[string]string{}}
	for i := range found {
		o := &found[i]
		b.after[o.Key] = valueOf(t, o).By
		text, err := json.Marshal(value{name, b.after[o.Key]})
		if err != nil {
			t.Error(err)
		}
		o.Value = string(text)
	}
	if len(found) > 0 {
		_, b.err = c.WriteObjects(t.Context(), found...)
	}
	return h.note(name, b)
}

func valueOf(t *testing.T, o *storage.Object) (v value) {
	if err := json.Unmarshal([]byte(o.Value), &v); err != nil {
		t.Errorf("object %s is %q: %v", o.Key, o.Value, err)
	}
	return v
}

// verify starts from each object's final value and walks back through the batches that wrote the object. It checks that
// these batches agree with the replies recorded in h.
func verify(t *testing.T, h *history, last []storage.Object) {
	if len(last) != objects {
		t.Fatalf("%d objects", len(last))
	}
	done := map[string]int{}        // the number of objects that each batch wrote
	before := map[string][]string{} // for each batch, the batches whose values it overwrote
	for i := range last {
		key := last[i].Key
		for name := valueOf(t, &last[i]).By; name != ""; {
			b := h.batches[name]
			if b == nil {
				t.Fatalf("object %s was written by %q, which nobody has sent", key, name)
			}
			after, is := b.after[key]
			if !is || b.err != nil && !fault.Of(b.err).Unknown {
				t.Fatalf("object %s was written by %q, whose client was told %v", key, name, b.err)
			}
			done[name]++
			if done[name] > together {
				t.Fatalf("%q was done twice", name)
			}
			before[name] = append(before[name], after)
			name = after
		}
	}
	acked, unknown, failed := 0, 0, 0
	for name, b := range h.batches {
		switch {
		case len(b.after) == 0:
		case b.err == nil:
			acked++
			if done[name] != together {
				t.Errorf("%q was acknowledged, and is in %d of its objects", name, done[name])
			}
		case fault.Of(b.err).Unknown:
			unknown++
			if n := done[name]; n != 0 && n != together {
				t.Errorf("%q is in %d of its objects", name, n)
			}
		default:
			failed++
		}
	}
	if acked < kills*between || failed == 0 {
		t.Errorf("only %d batches were acknowledged, and %d refused", acked, failed)
	}
	t.Logf("%d batches were acknowledged, %d refused, %d are unknown", acked, failed, unknown)
	serial(t, before)
}

// serial checks that the batches are serializable, which means that their dependency graph has no cycle.
func serial(t *testing.T, before map[string][]string) {
	state := map[string]int{} // 1 while being visited, 2 when finished
	var visit func(name string) bool
	visit = func(name string) bool {
		if name == "" || state[name] == 2 {
			return true
		}
		if state[name] == 1 {
			return false
		}
		state[name] = 1
		for _, other := range before[name] {
			if !visit(other) {
				return false
			}
		}
		state[name] = 2
		return true
	}
	for name := range before {
		if !visit(name) {
			t.Fatalf("batch %q is part of a dependency cycle", name)
		}
	}
}
