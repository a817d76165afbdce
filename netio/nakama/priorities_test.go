package nakama

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestPriorities(t *testing.T) {
	all := Priorities()
	for path, want := range map[string]grid.Priority{
		"/v2/account/authenticate":              grid.NewPlayer,
		"/v2/account/authenticate/device":       grid.NewPlayer,
		"/v2/account/authenticate/apple":        grid.NewPlayer,
		"/nakama.api.Nakama/AuthenticateDevice": grid.NewPlayer,
		"/v2/account/session/refresh":           grid.Essential,
		"/nakama.api.Nakama/SessionRefresh":     grid.Essential,
		"/v2/match":                             grid.NewMatch,
		"/nakama.api.Nakama/ListMatches":        grid.NewMatch,
		"/v2/storage":                           0,
	} {
		if all[path] != want {
			t.Errorf("%s has priority %d, want %d", path, all[path], want)
		}
	}
	for path := range all {
		if strings.Contains(path, "{") {
			t.Errorf("%s has a wildcard, so its priority would never apply", path)
		}
	}
}
