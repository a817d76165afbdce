package social

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/metrics"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

func (w *world) rejecting(provider string) bool {
	s := metrics.Read(w.v.Metrics).Get("throng_social_rejecting", provider)
	return s != nil && s.Value == 1
}

// tryAs sends a credential from each of the clients.
func (w *world) tryAs(c signin.Credential, clients ...byte) {
	for _, client := range clients {
		_, _ = w.v.Verify(budget.For(w.t.Context(), grid.ID{client}), c)
	}
}

// TestRejectingAllLogins breaks each provider in a way that makes every valid credential fail.
func TestRejectingAllLogins(t *testing.T) {
	for provider, c := range map[string]struct {
		reason string
		change func(*world, *Settings)
	}{
		"apple":           {"apple_client_ids", func(_ *world, s *Settings) { s.AppleClientIDs = []string{"old"} }},
		"facebook":        {"facebook_app_secret_file", func(_ *world, s *Settings) { s.FacebookSecret = "bogus" }},
		"facebookinstant": {"signature", func(_ *world, s *Settings) { s.InstantSecrets = []string{"bogus"} }},
		"gamecenter":      {"certificate chain", func(_ *world, s *Settings) { s.Roots = nil }},
		"google":          {"google_credentials_file", func(_ *world, s *Settings) { s.GoogleClient.Secret = "bogus" }},
		"steam":           {"steam_publisher_key_file", func(_ *world, s *Settings) { s.SteamKey = "bogus" }},
		"oidc-x":          {"503", func(w *world, _ *Settings) { w.Override("*", mock.Reply(503, "")) }},
	} {
		w, log := newWorld(t), new(strings.Builder)
		w.v.options.Log = slog.New(slog.NewTextHandler(log, nil))
		valid := func() signin.Credential {
			switch provider {
			case "apple":
				return token(provider, w.IDToken(apple, "ann", nil))
			case "oidc-x":
				return token(provider, w.IDToken(mock.Issuer, "ann", nil))
			case "facebookinstant":
				return token(provider, mock.PlayerInfo("ann", w.now()))
			case "gamecenter":
				return gameCenter(w.GameCenter("ann", w.now()))
			}
			return token(provider, "480:ann")
		}
		good := *w.v.settings.Load()
		broken := good
		c.change(w, &broken)
		w.v.Configure(broken)

		w.tryAs(valid(), slices.Repeat([]byte{1, 2, 3, 4}, 5)...)
		if w.rejecting(provider) || strings.Contains(log.String(), "ERROR") {
			t.Errorf("%s: four clients raised the alert: %s", provider, log)
		}
		w.tryAs(valid(), slices.Repeat([]byte{5}, 20)...)
		_, alarm, _ := strings.Cut(log.String(), "ERROR")
		if !w.rejecting(provider) || !strings.Contains(alarm, c.reason) || strings.Count(alarm, "\n") != throttleBurst {
			t.Errorf("%s: rejecting is %v, and the log has %s", provider, w.rejecting(provider), log)
		}
		_, _ = w.Write([]byte(log.String()))

		w.v.Configure(good)
		w.Override("*", nil)
		w.pass(time.Minute)
		w.accept(valid())
		if w.rejecting(provider) || !strings.Contains(log.String(), "accepts logins again") {
			t.Errorf("%s: still rejecting after a login: %s", provider, log)
		}
	}
}

func TestScatteredRefusalsRaiseNoAlert(t *testing.T) {
	w, bad := newWorld(t), token("facebook", "bogus")
	for client := range byte(20) {
		if client < 10 {
			w.accept(token("facebook", "480:ann"))
		} else {
			w.pass(rejectedWithin / 3)
		}
		if w.tryAs(bad, client); w.rejecting("facebook") {
			t.Fatalf("client %d raised the alert", client)
		}
	}
}

func TestFacebookLoginForGaming(t *testing.T) {
	w := newWorld(t)
	friends, err := w.accept(token("facebook", "GG480:ann")).Friends(t.Context())
	if err != nil || len(friends) != 3 {
		t.Errorf("got %v, %v", friends, err)
	}
	w.refuse(token("facebook", "GG7:ann"), "facebook_app_ids")
}
