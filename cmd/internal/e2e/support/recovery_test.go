package support_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/mail/mailtest"
)

// app calls Nakama's API as a game does before the player has logged in.
func app(n *admintest.Node) program.Caller { return program.API(n.ClientAddr, "") }

// withEmail logs in with a password, and returns the status and a caller with the token.
func withEmail(t *testing.T, n *admintest.Node, name, password string) (int, program.Caller) {
	r := app(n).Do(t, http.MethodPost, "/v2/account/authenticate/email?username="+name,
		fmt.Sprintf(`{"email":"%s@example.com","password":%q}`, name, password))
	var session struct{ Token string }
	program.Must(t, json.Unmarshal([]byte(r.Body), &session))
	return r.Status, program.Caller{Addr: n.ClientAddr, Bearer: session.Token}
}

func builtIn(t *testing.T, c program.Caller, name, format string, args ...any) string {
	t.Helper()
	r := c.Do(t, http.MethodPost, "/v2/rpc/throng."+name+"?unwrap", fmt.Sprintf(format, args...))
	return fmt.Sprint(r.Status, " ", r.Body)
}

var codeInMail = regexp.MustCompile(`\w{4}-\w{4}-\w{4}`)

func TestPasswordReset(t *testing.T) {
	t.Parallel()
	smtp := mailtest.Start(t, "smtp")
	n := admintest.Start(t, func(c *config.Config) {
		c.Mail = config.Mail{URL: smtp.URL, PasswordFile: smtp.PasswordFile, CAFile: smtp.CAFile,
			From: "Game <no-reply@example.com>", TemplateDir: t.TempDir()}
		program.Must(t, os.WriteFile(filepath.Join(c.Mail.TemplateDir, "reset.de.txt"),
			[]byte("Dein Passwort für {{.Username}}\n\n{{.Code}}\n"), 0o600))
	})
	_, thief := withEmail(t, n, "ann", "old password")
	socket, err := program.Dial(t.Context(), n.ClientAddr, client.Options{Credential: client.LoginToken(thief.Bearer)})
	program.Must(t, err)
	defer socket.Close()

	program.Must(t, socket.RecoverySendVerification(t.Context(), recovery.SendVerificationRequest{}))
	expect(t, builtIn(t, thief, "recovery.verify", `{"code":%q}`, codeInMail.FindString((<-smtp.Messages).Body)),
		"200 {}")
	expect(t, strings.Contains(string(thief.Do(t, http.MethodGet, "/v2/account", "").Body), "verify_time"), true)

	expect(t, builtIn(t, app(n), "recovery.send_reset", `{"email":"nobody@example.com"}`), "200 {}")
	// This is how nakama-js calls a function without a session.
	expect(t, program.Caller{Addr: n.ClientAddr}.Do(t, http.MethodGet, "/v2/rpc/throng.recovery.send_reset?"+
		"http_key=defaultkey&payload="+url.QueryEscape(`{"email":"ANN@example.com","language":"de-AT"}`), "").Status,
		200)
	m := <-smtp.Messages
	expect(t, fmt.Sprint(m.To, m.Subject), "[ann@example.com]Dein Passwort für ann")
	const request = `{"email":"%s@example.com","code":%q,"password":"new password"}`
	code := codeInMail.FindString(m.Body)
	wrong := builtIn(t, app(n), "recovery.reset", request, "ann", "0")
	expect(t, builtIn(t, app(n), "recovery.reset", request, "nobody", code), wrong)
	expect(t, builtIn(t, app(n), "recovery.reset", request, "ann", code), "200 {}")
	expect(t, builtIn(t, app(n), "recovery.reset", request, "ann", code), wrong)

	expect(t, thief.Do(t, http.MethodGet, "/v2/account", "").Status, 401)
	program.Eventually(t, "the old socket is closed", func() bool {
		return errorOf(socket.Wallet(t.Context(), socket.User())) != nil
	})
	for password, want := range map[string]int{"old password": 401, "new password": 200} {
		status, _ := withEmail(t, n, "ann", password)
		expect(t, status, want)
	}
	for _, name := range []string{"report.sent", "recovery.verify", "gift.send"} {
		expect(t, builtIn(t, app(n), name, "{}")[:2], "40")
	}
}

// TestMailSurvivesACrash kills a node whose mail server hangs, and waits for the request's lease to expire.
func TestMailSurvivesACrash(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	program.Must(t, err)
	defer silent.Close()
	dir, smtp := t.TempDir(), mailtest.Start(t, "smtp")
	addr := program.FreeAddr(t)
	args := program.ServeArgs(dir, "--client-addr", addr, "--mail-from", "a@example.com",
		"--smtp-url", "smtp://"+silent.Addr().String())
	first, _, err := process.StartServer(t.Context(), process.Command{Name: program.Path(t), Args: args})
	program.Must(t, err)
	t.Cleanup(first.Kill)
	expect(t, program.API(addr, "").Do(t, http.MethodPost, "/v2/account/authenticate/email",
		`{"email":"ann@example.com","password":"old password"}`).Status, 200)
	expect(t, builtIn(t, program.API(addr, ""), "recovery.send_reset", `{"email":"ann@example.com"}`), "200 {}")
	first.Kill()

	addr, _ = program.Start(t, dir, "--mail-from", "a@example.com", "--smtp-url", smtp.URL,
		"--smtp-password-file", smtp.PasswordFile, "--smtp-ca-file", smtp.CAFile)
	select {
	case m := <-smtp.Messages:
		expect(t, builtIn(t, program.API(addr, ""), "recovery.reset",
			`{"email":"ann@example.com","code":%q,"password":"new password"}`, codeInMail.FindString(m.Body)), "200 {}")
	case <-time.After(2 * time.Minute):
		t.Fatal("the e-mail was lost")
	}
}

// TestHangingMailServer fills all senders with e-mails that a server never answers. Requests must not wait for them.
func TestHangingMailServer(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	program.Must(t, err)
	n := admintest.Start(t, func(c *config.Config) {
		c.Mail = config.Mail{URL: "smtp://" + silent.Addr().String(), From: "a@example.com"}
	})
	defer silent.Close()
	for i := range 10 {
		name := fmt.Sprint("player", i)
		status, player := withEmail(t, n, name, "old password")
		expect(t, builtIn(t, app(n), "recovery.send_reset", `{"email":"%s@example.com"}`, name), "200 {}")
		expect(t, status+player.Do(t, http.MethodGet, "/v2/account", "").Status, 400)
	}
	metrics := string(n.Token.Do(t, http.MethodGet, "/metrics", "").Body)
	expect(t, strings.Contains(metrics, "throng_mail_waiting 10\n"), true)
}

// TestLimitPerNetwork tries codes over the binary protocol, from more players than the limit per player would stop.
func TestLimitPerNetwork(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t)
	for i := range 200 {
		c, err := program.Dial(t.Context(), n.ClientAddr,
			client.Options{Credential: client.Custom(fmt.Sprint("guess-", i)), Patience: time.Second})
		program.Must(t, err)
		err = c.RecoveryVerify(t.Context(), recovery.VerifyRequest{Code: "0"})
		if c.Close(); fault.CodeOf(err) == fault.ResourceExhausted {
			return
		}
	}
	t.Error("200 players of one network could try a code")
}

func TestMailByTheGame(t *testing.T) {
	t.Parallel()
	for file, source := range map[string]string{
		"mail.lua": `local nk = require("nakama")
			nk.register_mail(function(_, m) nk.note_add(m.user, m.to .. m.subject .. m.code) end)
			nk.register_rpc(function() return "secret" end, "throng.own")`,
		"index.js": `function InitModule(ctx, logger, nk, i) {
			i.registerMail((ctx, logger, nk, m) => nk.noteAdd(m.user, m.to + m.subject + m.code));
			i.registerRpc("throng.own", () => "secret") }`,
	} {
		n := admintest.Start(t, func(c *config.Config) {
			c.Scripts.Dir = t.TempDir()
			program.Must(t, os.WriteFile(filepath.Join(c.Scripts.Dir, file), []byte(source), 0o600))
		})
		_, ann := withEmail(t, n, "ann", "old password")
		expect(t, builtIn(t, ann, "own", ""), "200 secret")
		expect(t, builtIn(t, app(n), "own", "")[:3], "404")
		expect(t, builtIn(t, app(n), "recovery.send_reset", `{"email":"ann@example.com"}`), "200 {}")
		program.Eventually(t, "the function has run", func() bool {
			notes := n.Token.Do(t, http.MethodGet,
				"/admin/note/list?user="+grid.UserID("email", "ann@example.com").String(), "")
			return strings.Contains(string(notes.Body), "ann@example.comReset your password")
		})
	}
}
