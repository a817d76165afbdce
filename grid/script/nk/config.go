package nk

import (
	"time"

	"github.com/thronggrid/throng/grid/session"
)

// Config holds the node's settings that get_config reports.
type Config struct {
	Name, LogLevel           string
	SessionLife, RefreshLife time.Duration
	MatchGrace               time.Duration // how long a match that cannot move may take to end
	SingleSession            bool
	Only                     session.Only
	Address                  string // the host on which the node listens for clients
	Port                     int
	APIKey, HTTPKey          string
	Env                      []string // KEY=value
}

// getConfig uses the layout of Nakama's configuration file, with the same names in all languages.
// nk.get_config(): Config - Returns the server's settings, without the keys that sign tokens.
// Differs: omits the keys that sign tokens, and the sections for external services, such as social
// login and purchases, are empty; `server_key` is Throng's `api_key`
func getConfig(c Call) {
	var x Config
	if c.Config != nil {
		x = c.Config()
	}
	env := make([]any, len(x.Env))
	for i, pair := range x.Env {
		env[i] = pair
	}
	c.Return(append(Dictionary{
		{"name", x.Name},
		{"shutdown_grace_sec", int(x.MatchGrace.Seconds())},
		{"logger", Dictionary{{"level", x.LogLevel}}},
		{"session", Dictionary{{"token_expiry_sec", x.SessionLife.Seconds()},
			{"refresh_token_expiry_sec", x.RefreshLife.Seconds()},
			{"single_session", x.SingleSession},
			{"single_socket", x.SingleSession || x.Only&session.OnlySession != 0},
			{"single_match", x.Only&session.OnlyMatch != 0},
			{"single_party", x.Only&session.OnlyParty != 0}}},
		{"socket", Dictionary{{"server_key", x.APIKey}, {"address", x.Address}, {"port", x.Port},
			{"protocol", "tcp"}}},
		{"runtime", Dictionary{{"env", env}, {"http_key", x.HTTPKey}}},
		{"social", sections("steam", "facebook_instant_game", "facebook_limited_login", "apple")},
		{"iap", sections("apple", "google", "huawei", "facebook_instant", "samsung")},
	}, sections("google_auth", "satori")...))
}

// sections returns an empty object for each name.
func sections(names ...string) (all Dictionary) {
	for _, name := range names {
		all = append(all, Field{name, Dictionary{}})
	}
	return all
}
