package nakama

import (
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/maintenance"
)

// TestMaintenance makes each sample call three times with the same token: as a player during maintenance, from an old
// build, and as a tester.
func TestMaintenance(t *testing.T) {
	closure := maintenance.Closure{Starts: 1, Message: "Back soon.", Testers: []grid.ID{{1}}}
	withTesters := closure
	for _, name := range []string{"ann", "bob", "cat"} {
		withTesters.Testers = append(withTesters.Testers, grid.UserID("custom", "custom-"+name))
	}
	for _, send := range []func(*grpcWorld, string, string, string) object{
		(*grpcWorld).overREST, (*grpcWorld).overGRPC,
	} {
		calls := playSamples(t, time.Now(), func(w *grpcWorld, method, auth, request string) object {
			under := func(s maintenance.Settings) object {
				s.Revision = w.options.Gate.Revision() + 1
				w.options.Gate.Set(s)
				return send(w, method, auth, request)
			}
			for want, s := range map[string]maintenance.Settings{"Back soon.": {Closure: closure},
				"Update to 2 or later: link": {Minimum: maintenance.Minimum{Version: "2", URL: "link"}}} {
				got := under(s)
				if text, _ := got["message"].(string); auth != "" &&
					(got["code"] != 9.0 || !strings.HasSuffix(text, want)) {
					t.Errorf("%s: %v, want %q", method, got, want)
				}
			}
			if strings.HasPrefix(method, "Authenticate") { // these create accounts
				return under(maintenance.Settings{})
			}
			return under(maintenance.Settings{Closure: withTesters})
		}, func(o *Options) { o.Gate = &maintenance.Gate{Clock: clock.Real()} })
		t.Logf("%d calls", len(calls))
	}
}

func TestVersionInSessionVariables(t *testing.T) {
	w := newGRPCWorld(t, func(o *Options) { o.Gate = &maintenance.Gate{Clock: clock.Real()} })
	_, refresh := w.login("custom-ann", "ann")
	w.options.Gate.Set(maintenance.Settings{Minimum: maintenance.Minimum{Version: "2"}})
	const vars = `"vars":{"game_version":"2.1"}`
	for method, request := range map[string]string{"SessionRefresh": `{"token":"` + refresh + `",` + vars + `}`,
		"AuthenticateCustom": `{"account":{"id":"custom-bob",` + vars + `}}`} {
		token, _ := w.overREST(method, basic(apiKey), request)["token"].(string)
		if got := w.overGRPC("GetAccount", "Bearer "+token, "{}"); got["user"] == nil {
			t.Errorf("after %s: %v", method, got)
		}
	}
}
