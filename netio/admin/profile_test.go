package admin

import (
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

func contend(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
	time.Sleep(time.Millisecond)
}

func TestContentionProfiles(t *testing.T) {
	s := started(t, nil)
	var mu sync.Mutex
	for range 2 {
		go func() {
			for t.Context().Err() == nil {
				contend(&mu)
			}
		}()
	}
	for _, path := range []string{"/debug/pprof/mutex", "/debug/pprof/block"} {
		for tries, text := 0, ""; !strings.Contains(text, ".contend"); tries++ {
			if status, _, _ := ask(t, s, "GET", path+"?seconds=1", "", "Bearer "+token); status != 200 || tries == 10 {
				t.Fatalf("%s has status %d after %d tries, and these samples: %s", path, status, tries, text)
			}
			_, _, text = ask(t, s, "GET", path+"?debug=1", "", "Bearer "+token)
		}
	}
	if runtime.SetMutexProfileFraction(-1) != 0 {
		t.Error("locks are still sampled after the last profile")
	}
}
