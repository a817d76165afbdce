package mail

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/mail/mailtest"
)

func connect(t *testing.T, server *mailtest.Server) *SMTP {
	s := &SMTP{Password: mailtest.Password, From: "Game <no-reply@example.com>", Roots: x509.NewCertPool()}
	authority, err := os.ReadFile(server.CAFile)
	s.Roots.AppendCertsFromPEM(authority)
	if s.URL, _ = ParseURL(server.URL); err != nil || s.URL == nil {
		t.Fatal(server.URL, err)
	}
	return s
}

func load(t *testing.T, files map[string]string) (*Templates, error) {
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return LoadTemplates(dir)
}

func TestPlayersTextStaysText(t *testing.T) {
	templates, err := load(t, map[string]string{
		"reset.pt.txt": "\ufeffOlá {{.DisplayName}}\r\n\r\n{{.DisplayName}}: {{.Code}}\r\n"})
	if err != nil {
		t.Fatal(err)
	}
	const name = "x\r\nBcc: a@example.org\n.\n{{.Code}}"
	const shown = "x  Bcc: a@example.org . {{.Code}}"
	for _, scheme := range []string{"smtp", "smtps"} {
		server := mailtest.Start(t, scheme)
		l, _ := templates.Render(&grid.Mail{Purpose: "reset", Language: "pt_BR", To: "ann@example.com", Code: "42",
			Names: grid.Names{DisplayName: name}})
		if err := connect(t, server).send(t.Context(), l); err != nil {
			t.Fatal(err)
		}
		m := <-server.Messages
		if got := fmt.Sprint(m.To, m.Header["Bcc"], m.Subject, "|", m.Body); got !=
			"[ann@example.com] []Olá "+shown+"|"+shown+": 42\r\n" {
			t.Errorf("%s: %q", scheme, got)
		}
		for _, l.To = range []string{"a<b@example.com>", "a@example.com,b@example.com", "a@example.com(b)"} {
			if err := connect(t, server).send(t.Context(), l); !errors.As(err, new(permanent)) {
				t.Errorf("%s: %v", l.To, err)
			}
		}
	}
}

func TestFailures(t *testing.T) {
	server, l := mailtest.Start(t, "smtp"), &Letter{Mail: grid.Mail{To: "ann@example.com"}, Subject: "a", Body: "b"}
	untrusted, wrong := connect(t, server), connect(t, server)
	untrusted.Roots, wrong.Password = x509.NewCertPool(), "wrong"
	for want, s := range map[string]*SMTP{"certificate": untrusted, "535": wrong} {
		if err := s.send(t.Context(), l); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}

	templates, _ := LoadTemplates("")
	m := New(func() Sender { return nil }, slog.New(slog.DiscardHandler))
	m.Configure(&Settings{connect(t, server), templates})
	mail := &grid.Mail{Purpose: "verify", Language: "xx", To: "ann@example.com"}
	server.Refusals <- 550
	if err := m.send(t.Context(), mail); err == nil || strings.Contains(err.Error(), "ann@") {
		t.Errorf("a permanent refusal gives %v", err)
	}
	server.Refusals <- 451
	if err := m.send(t.Context(), mail); err != nil || (<-server.Messages).Subject != "Verify your e-mail address" {
		t.Errorf("a temporary refusal gives %v", err)
	}
	var err error
	for range WaitingMax + 1 {
		err = m.Queue(func(context.Context) (*grid.Mail, error) { return nil, nil })
	}
	if fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("a full queue gives %v", err)
	}
}

func TestInvalidTemplates(t *testing.T) {
	for name, text := range map[string]string{"reset.txt": "a\n{{.Code}}", "reset.de.html": "a\n{{.Code}}",
		"reset.de.txt": "a\nno code", "reset.fr.txt": "a\n{{.Cod}}", "verify.de.txt": "\xe4\n{{.Code}}",
		"verify.fr.txt": "\n{{.Code}}", "verify.it.txt": "a\n{{.Code"} {
		if _, err := load(t, map[string]string{name: text}); !strings.Contains(fmt.Sprint(err), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLanguageFallback(t *testing.T) {
	dir := t.TempDir()
	for _, tag := range []string{"zh", "zh-TW", "zh-Hans"} {
		if err := os.WriteFile(filepath.Join(dir, "reset."+tag+".txt"), []byte(tag+"\n{{.Code}}"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	templates, err := LoadTemplates(dir)
	if err != nil {
		t.Fatal(err)
	}
	for tag, want := range map[string]string{"zh-Hant-TW": "zh-TW", "zh_Hans_TW": "zh-Hans", "zh-Hant-HK": "zh",
		"fr": "device (2)"} {
		l, err := templates.Render(&grid.Mail{Purpose: "reset", Language: tag, Logins: "device (2)"})
		if err != nil || l.Subject != want && !strings.Contains(l.Body, want) {
			t.Errorf("%s: got %+v, %v; want %s", tag, l, err, want)
		}
	}
}
