package cluster_test

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/webhook"
)

// rotationLoad simulates a game's players, backend, operator and webhook.
type rotationLoad struct {
	t               *testing.T
	secrets         atomic.Pointer[secretSet]
	rounds, batches atomic.Int64
}

func (l *rotationLoad) start(a, b *rotatingNode) (stop func()) {
	var stopped atomic.Bool
	var running sync.WaitGroup
	running.Go(func() {
		for ; !stopped.Load(); a, b = b, a {
			l.round(a, b, *l.secrets.Load(), "", true)
			l.rounds.Add(1)
		}
	})
	return func() { stopped.Store(true); running.Wait() }
}

func (l *rotationLoad) awaitProgress() {
	rounds, batches := l.rounds.Load(), l.batches.Load()
	program.Eventually(l.t, "requests and events go on",
		func() bool { return l.rounds.Load() > rounds+4 && l.batches.Load() > batches })
}

// round logs in at the node from, and then tries each secret in s on the node to. Set valid if the nodes should accept
// these secrets. It returns the session token.
func (l *rotationLoad) round(from, to *rotatingNode, s secretSet, token string, valid bool) string {
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte(s["api"]+":"))
	token = cmp.Or(token,
		l.request(valid, "POST", from.client+"/v2/account/authenticate/custom", basic, `{"id":"`+rand.Text()+`"}`))
	l.request(valid, "POST", to.client+"/v2/event", "Bearer "+token, `{"name":"played"}`)
	l.request(valid, "POST", to.client+"/v2/op/board.list", "Bearer "+s["server.key"], "{}")
	l.request(valid, "GET", to.http+"/admin/log-level", "Bearer "+s["admin.token"], "")
	signed, _ := jwt.NewWithClaims(jwt.SigningMethodHS256,
		jwt.MapClaims{"sub": rand.Text(), "exp": time.Now().Add(time.Hour).Unix()}).SignedString([]byte(s["jwt.key"]))
	for name, credential := range map[string]client.Credential{"login": client.LoginToken(token + "\n"),
		"server key": client.ServerKey("\ufeff" + s["server.key"] + "\r\n"), "JWT": client.JWT(signed)} {
		c, err := program.Dial(l.t.Context(), to.client, client.Options{Credential: credential})
		if err == nil {
			_ = c.Close()
		}
		if rejected := fault.CodeOf(err) == fault.Unauthenticated; rejected == valid {
			l.t.Errorf("connect with a %s: %v, want valid: %v", name, err, valid)
		}
	}
	return token
}

// request sends an HTTP request and returns the token in the reply, if any. It retries only timeouts, which occur when
// high load causes a leader election.
func (l *rotationLoad) request(valid bool, method, url, authorization, body string) string {
	for end := time.Now().Add(program.Patience); ; {
		r, _ := http.NewRequest(method, "http://"+url, strings.NewReader(body))
		r.Header.Set("Authorization", authorization)
		a, err := http.DefaultClient.Do(r)
		if err != nil {
			l.t.Error(err)
			return ""
		}
		var reply struct{ Token, Message string }
		_ = json.NewDecoder(a.Body).Decode(&reply)
		a.Body.Close()
		if a.StatusCode >= http.StatusServiceUnavailable && time.Now().Before(end) {
			l.t.Logf("retry %s: %s", url, reply.Message)
			continue
		}
		if valid && a.StatusCode != http.StatusOK || !valid && a.StatusCode != http.StatusUnauthorized {
			l.t.Errorf("%s: %s %s, want valid: %v", url, a.Status, reply.Message, valid)
		}
		return reply.Token
	}
}

// receive is the webhook handler. It counts the event batches that are signed with the current secret.
func (l *rotationLoad) receive(_ http.ResponseWriter, r *http.Request) {
	key, _ := webhook.ParseSecret((*l.secrets.Load())["events.secret"])
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.", r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"))
	_, _ = io.Copy(mac, r.Body)
	if strings.Contains(r.Header.Get("Webhook-Signature"), base64.StdEncoding.EncodeToString(mac.Sum(nil))) {
		l.batches.Add(1)
	}
}
