// TestReleasedSDKs builds this file with the last release's go_driver_test.go.

package sdk_test

import (
	"encoding/json"
	"os"
	"sync"
	"testing"
)

type request struct {
	ID, Player int
	Do         string
	Args       []string
}

type answer struct {
	ID, Player int
	Value      string
	Error      *failure
}

type failure struct {
	Code, Message, Reason string
	Unknown               bool
}

// TestDriver runs the commands on standard input, and prints their answers.
func TestDriver(t *testing.T) {
	var writing sync.Mutex
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	send := newGoDriver(t, func(a answer) {
		writing.Lock()
		defer writing.Unlock()
		_ = out.Encode(a) // fails only if the suite has ended
	}, os.Environ())
	for {
		var r request
		if in.Decode(&r) != nil {
			return
		}
		send(r)
	}
}
