package adminclient

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin"
)

// TestInterruptedOrder checks that an interrupted request is reported as having an unknown outcome.
func TestInterruptedOrder(t *testing.T) {
	ctx, interrupt := context.WithCancelCause(t.Context())
	node := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		interrupt(exit.BySignal(os.Interrupt))
		<-r.Context().Done()
	}))
	defer node.Close()
	c := Client{Addr: node.Listener.Addr().String(), tokenFile: "none"}
	err := c.Do(ctx, "/admin/reshard", "throng admin watch")
	if exit.Code(err) != 130 || !strings.Contains(err.Error(), "is unknown: check with 'throng admin watch'") {
		t.Errorf("exit code %d, %v", exit.Code(err), err)
	}
}

// TestSlowCall checks that a slow call names the leaderless shard, both while waiting and in the final error.
func TestSlowCall(t *testing.T) {
	const why = "shard 3 has no leader"
	heard, say := io.Pipe()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/admin/cluster" {
			_ = json.NewEncoder(w).Encode(admin.Cluster{Problems: []admin.Problem{{Check: "leaders", Text: why}}})
			return
		}
		line, err := bufio.NewReader(heard).ReadString('\n')
		if err != nil || !strings.Contains(line, why) {
			t.Errorf("it says %q, %v", line, err)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = w.Write([]byte(`{"error": {"code": "UNAVAILABLE", "message": "late"}}`))
	}))
	defer node.Close()
	c := Client{Addr: node.Listener.Addr().String(), tokenFile: "none", say: say}
	_, err := Call(t.Context(), &c, leaderboard.List, &leaderboard.ListRequest{})
	if err == nil || !strings.Contains(err.Error(), "late: "+why) {
		t.Errorf("it ends with %v", err)
	}
}

// TestCallThatFails checks that a rejected call keeps the node's error code. It also checks that a write without a
// response is reported as having an unknown outcome.
func TestCallThatFails(t *testing.T) {
	answer := ""
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if answer == "" {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(http.StatusNotFound)
		_, _ = w.Write([]byte(answer))
	}))
	defer node.Close()
	c := Client{Addr: node.Listener.Addr().String(), tokenFile: "none"}
	remove := func() error {
		_, err := Call(t.Context(), &c, leaderboard.Delete, &leaderboard.DeleteRequest{Board: "b"})
		return err
	}
	for _, tc := range []struct {
		answer, want string
		code         fault.Code
		exit         int
	}{
		{"", "outcome is unknown", fault.Internal, exit.Failed},
		{"a proxy's page", "404 Not Found a proxy's page", fault.Internal, exit.Failed},
		{`{"error": {"code": "NOT_FOUND", "message": "no board"}}`, "NOT_FOUND: no board", fault.NotFound, exit.Failed},
		{`{"error": {"code": "NOT_FOUND", "message": "reworded", "reason": "admin.no_route"}}`,
			"upgrade it", fault.Internal, exit.Failed},
		{`{"error": {"code": "INVALID_ARGUMENT", "message": "odd"}}`, "odd", fault.InvalidArgument, exit.Usage},
		{`{"error": {"code": "OF_LATER", "message": "new"}}`, "OF_LATER: new", fault.Internal, exit.Failed},
	} {
		answer = tc.answer
		err := remove()
		if err == nil || !strings.Contains(err.Error(), tc.want) || fault.CodeOf(err) != tc.code ||
			exit.Code(err) != tc.exit {
			t.Errorf("%q: %v, want %q", tc.answer, err, tc.want)
		}
	}
	node.Close()
	if err := remove(); err == nil || strings.Contains(err.Error(), "unknown") {
		t.Errorf("a node that is gone: %v", err)
	}
}
