package mail

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/emersion/go-smtp"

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
			DisplayName: name})
		if err := connect(t, server).send(t.Context(), l); err != nil {
			t.Fatal(err)
		}
		m := <-server.Messages
		if got := fmt.Sprint(m.To, m.Header["Bcc"], m.Subject, "|", m.Body); got !=
			"[ann@example.com] []Olá "+shown+"|"+shown+": 42\r\n" {
			t.Errorf("%s: %q", scheme, got)
		}
		for _, l.To = range []string{"a<b@example.com>", "a@example.com,b@example.com", "a@example.com(b)"} {
			if err := connect(t, server).send(t.Context(), l); !strings.Contains(fmt.Sprint(err), "malformed") {
				t.Errorf("%s: %v", l.To, err)
			}
		}
	}
}

func TestFailures(t *testing.T) {
	server, l := mailtest.Start(t, "smtp"), &Letter{To: "ann@example.com", Subject: "a", Body: "b"}
	untrusted, wrong := connect(t, server), connect(t, server)
	untrusted.Roots, wrong.Password = x509.NewCertPool(), "wrong"
	for want, s := range map[string]*SMTP{"certificate": untrusted, "535": wrong} {
		if err := s.send(t.Context(), l); !strings.Contains(fmt.Sprint(err), want) || errors.As(err, new(temporary)) {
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
	if err := m.send(t.Context(), mail); !errors.As(err, new(temporary)) {
		t.Errorf("a temporary refusal gives %v", err)
	}
	if err := m.send(t.Context(), mail); err != nil || (<-server.Messages).Subject != "Verify your e-mail address" {
		t.Errorf("the retry gives %v", err)
	}
	var err error
	for i := range WaitingMax + 1 {
		err = m.Queue(grid.MailOrder{ID: grid.ID{byte(i), byte(i >> 8)}})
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

func TestMistakesInAnyBranch(t *testing.T) {
	for text, valid := range map[string]bool{
		`{{if .DisplayName}}{{.Displayname}}{{end}}`:                                       false,
		`{{if eq .Username "x"}}{{if .To}}{{else}}{{.Typo}}{{end}}{{end}}`:                 false,
		`{{with eq .Language "de-AT"}}{{$.Typo}}{{end}}`:                                   false,
		`{{with .To}}{{else}}{{.Typo}}{{end}}`:                                             false,
		`{{with .DisplayName}}{{.DisplayName}}{{end}}`:                                     false,
		`{{if and (eq .Minutes 1) .Typo}}{{end}}`:                                          false,
		`{{if eq .Minutes 1}}{{template "missing"}}{{end}}`:                                false,
		`{{if eq .Minutes 1}}{{eq .Minutes "1"}}{{end}}`:                                   false,
		`{{if gt (len .DisplayName) 20}}{{slice .DisplayName 0 20}}{{else if .To}}{{end}}`: true,
		`{{with $n := or .DisplayName .Username}}{{.}}{{$n}}{{else}}{{.To}}{{end}}`:        true,
	} {
		if _, err := load(t, map[string]string{"reset.en.txt": "a\n{{.Code}}" + text}); (err == nil) != valid {
			t.Errorf("%s: %v", text, err)
		}
	}
	if _, err := load(t, map[string]string{"reset.en.txt": "a\n{{if .Logins}}{{.Code}}{{end}}"}); err == nil {
		t.Error("a branch without the code was accepted")
	}
}

func TestAddressesAndLogins(t *testing.T) {
	for scheme, utf8 := range map[string]bool{"smtp": true, "smtps": false} {
		server := mailtest.Start(t, scheme, func(s *smtp.Server) { s.EnableSMTPUTF8 = utf8 })
		server.OnlyLogin.Store(true)
		for to, want := range map[string]string{
			"ada@müller.test": "<ada@xn--mller-kva.test>", "ada@straße.test": "<ada@xn--strae-oqa.test>",
			"a..b.@docomo.test": `<"a..b."@docomo.test>`, `"a..b"@docomo.test`: `<"a..b"@docomo.test>`,
			"o'a+%s@a_b.test": "<o'a+%s@a_b.test>", "jörg@müller.test": "<jörg@xn--mller-kva.test>",
		} {
			err := connect(t, server).send(t.Context(), &Letter{To: to, Subject: "a", Body: "b"})
			if !utf8 && !isASCII(want) && strings.Contains(fmt.Sprint(err), "SMTPUTF8") {
				continue
			} else if err != nil {
				t.Fatalf("%s: %v", to, err)
			}
			m := <-server.Messages
			if m.Header.Get("To") != want || "<"+m.To[0]+">" != strings.ReplaceAll(want, `"`, "") ||
				m.UTF8 == isASCII(want) || m.Hello != "example.com" ||
				!strings.HasSuffix(m.Header.Get("Message-ID"), "@example.com>") {
				t.Errorf("%s: %+v", to, m)
			}
		}
	}
}

func start(t *testing.T, game Sender, s *SMTP, recipients ...string) *Mailer {
	// This template fails for one player only, which no check at startup can find.
	templates, _ := load(t, map[string]string{"reset.en.txt": "a\n{{if ne .To `odd`}}{{.Code}}{{end}}"})
	m := New(func() Sender { return game }, slog.New(slog.DiscardHandler))
	m.Configure(&Settings{s, templates})
	for i, to := range recipients {
		_ = m.Queue(orderFor(to, grid.ID{byte(i)}))
	}
	go m.Run(t.Context())
	return m
}

func orderFor(to string, id grid.ID) grid.MailOrder {
	return grid.MailOrder{ID: id, Done: func(context.Context) error { return nil },
		Compose: func(context.Context) (*grid.Mail, error) {
			return &grid.Mail{Purpose: "reset", To: to, Code: "42", Minutes: 60}, nil
		}}
}

func TestOnlyFinishedOrdersAreDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		templates, _ := LoadTemplates("")
		m := New(func() Sender {
			return func(ctx context.Context, l *Letter) error {
				switch l.To {
				case "deferred":
					return fault.New(fault.Unavailable, "throttled")
				case "interrupted":
					<-ctx.Done()
				}
				return ctx.Err()
			}
		}, slog.New(slog.DiscardHandler))
		m.Configure(&Settings{Templates: templates})
		done := make(chan string, 10)
		for i, to := range []string{"sent", "deferred", "interrupted", "no code"} {
			o := orderFor(to, grid.ID{byte(i)})
			o.Done = func(context.Context) error {
				done <- to
				return nil
			}
			if to == "no code" {
				o.Compose = func(context.Context) (*grid.Mail, error) { return nil, errors.New("no database") }
			}
			_ = m.Queue(o)
			_ = m.Queue(o)
		}
		ctx, stop := context.WithCancel(t.Context())
		go m.Run(ctx)
		synctest.Wait()
		for i, want := range []bool{false, true, true, false} {
			if m.Has(grid.ID{byte(i)}) != want {
				t.Errorf("has order %d: want %v", i, want)
			}
		}
		stop()
		synctest.Wait()
		if len(done) != 1 || <-done != "sent" {
			t.Error("only the sent order must be done, and only once")
		}
	})
}

func TestRetriesWhileTheCodeIsUseful(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, doubtful := time.Now(), new(atomic.Int32)
		m := start(t, func(_ context.Context, l *Letter) error {
			if l.To == "doubtful" {
				return fmt.Errorf("attempt %d", doubtful.Add(1))
			} else if wait, _ := time.ParseDuration(l.To); time.Since(began) < wait || !strings.Contains(l.Body, "42") {
				return fault.New(fault.Unavailable, "throttled")
			}
			return nil
		}, nil, append(slices.Repeat([]string{"50m"}, 20), "56m", "doubtful", "odd")...)
		for _, want := range []string{"1 sent, 0 failed, 22 deferred", "21 sent, 2 failed, 0 deferred"} {
			synctest.Wait()
			got := fmt.Sprintf("%d sent, %d failed, %d deferred", m.sent.Load(), m.failed.Load(), m.deferred.Load())
			if time.Sleep(time.Hour); got != want {
				t.Errorf("%s, want %s", got, want)
			}
		}
		if doubtful.Load() != uncertainMax || m.pending.Load() != 0 {
			t.Errorf("%d doubtful attempts, and %d pending", doubtful.Load(), m.pending.Load())
		}
	})
}

func TestConnectionLimit(t *testing.T) {
	var greeting atomic.Int32
	server := mailtest.Start(t, "smtps", func(s *smtp.Server) {
		backend := s.Backend
		s.Backend = smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
			if n := greeting.Add(1); n > 3 {
				t.Errorf("%d connections at once", n)
			}
			time.Sleep(50 * time.Millisecond)
			greeting.Add(-1)
			return backend.NewSession(c)
		})
	})
	server.Refusals <- 432
	m := start(t, nil, connect(t, server), slices.Repeat([]string{"ada@example.com"}, 12)...)
	if m.Drain(t.Context()); len(server.Messages) != 12 {
		t.Errorf("%d e-mails arrived", len(server.Messages))
	}
}
