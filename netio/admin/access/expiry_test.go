package access

import (
	"context"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// local serves the staff documents without a node.
type local struct {
	grid.Calls
	state grid.State
}

func (l local) Command(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return l.state.Apply(&grid.Turn{}, kind, body, nil)
}

func (l local) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return l.state.Query(kind, body, nil)
}

// Links, sessions and keys stop working on time, and none of their secrets is stored.
func TestCredentialsExpire(t *testing.T) {
	start := time.Unix(1e9, 0)
	at, w := start, httptest.NewRecorder()
	c := &route.Call{Context: t.Context(), Request: httptest.NewRequest("GET", "/", nil), Writer: w,
		Calls:    local{state: staff.Feature.State.New()},
		Services: []any{&Service{now: func() time.Time { return at }}}}
	expires := func(life time.Duration, text string, use func() error) {
		t.Helper()
		if all, _ := staff.List(c, c.Calls, "", "", 100); strings.Contains(fmt.Sprint(all), text[len(text)-16:]) {
			t.Errorf("%s is stored in %v", text, all)
		}
		if at = start.Add(life); fault.CodeOf(use()) != fault.Unauthenticated {
			t.Errorf("it still works after %v", life)
		}
		if at = at.Add(-time.Second); use() != nil {
			t.Fatalf("it fails before %v", life)
		}
		start = at
	}
	link, _ := createLink(c, &CreateLinkRequest{})
	_, text, _ := strings.Cut(link.URL, "#link=")
	expires(LinkLifeMax, text, func() error {
		_, err := useLink(c, &UseLinkRequest{text})
		return err
	})
	c.Request.AddCookie(w.Result().Cookies()[0])
	expires(SessionLifeMax, SessionOf(c.Request), func() error { return IdentifySession(c) })
	k, _ := createKey(c, &CreateKeyRequest{"shop", []route.Scope{route.Backups}, at.Add(time.Hour)})
	expires(time.Hour, k.Secret, func() error { return IdentifyKey(c, k.Secret) })
}

func TestThrottleRecovers(t *testing.T) {
	var stored member
	for minutes, want := range []int{AttemptsMax, 1, 1} {
		got := 0
		for m := stored; m.chargeAttempt(time.Unix(1e9+int64(minutes)*60, 0), false); stored = m {
			got++
		}
		if got != want {
			t.Errorf("%d attempts after %d minutes, want %d", got, minutes, want)
		}
	}
}
