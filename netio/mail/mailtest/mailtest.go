// Package mailtest runs an SMTP server on loopback, which requires TLS and a login.
package mailtest

import (
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http/httptest"
	"net/mail"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// The login that the server accepts.
const User, Password = "game@example.com", "smtp secret"

// Message is an e-mail that the server has accepted.
type Message struct {
	To            []string // the envelope's recipients
	Header        mail.Header
	Subject, Body string // decoded
	Hello         string // the name in EHLO
	UTF8          bool   // it was sent with SMTPUTF8
}

// Server is a running mail server.
type Server struct {
	URL                  string
	CAFile, PasswordFile string
	Messages             chan Message
	// Refusals holds the SMTP codes with which the server answers the next recipients.
	Refusals chan int
	// OnlyLogin offers the mechanism LOGIN instead of PLAIN, as Microsoft 365 does.
	OnlyLogin atomic.Bool
}

// Start starts a server for the scheme smtp or smtps, until the test ends.
func Start(t *testing.T, scheme string, options ...func(*smtp.Server)) *Server {
	web := httptest.NewTLSServer(nil) // only for its certificate, which covers 127.0.0.1
	web.Close()
	s := &Server{CAFile: filepath.Join(t.TempDir(), "ca.pem"),
		PasswordFile: filepath.Join(t.TempDir(), "password"),
		Messages:     make(chan Message, 100), Refusals: make(chan int, 10)}
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err = errors.Join(err, os.WriteFile(s.CAFile, authority, 0o600),
		os.WriteFile(s.PasswordFile, []byte(Password+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	server := smtp.NewServer(smtp.BackendFunc(
		func(c *smtp.Conn) (smtp.Session, error) { return &session{Server: s, conn: c}, nil }))
	for _, set := range options {
		set(server)
	}
	server.TLSConfig = &tls.Config{Certificates: web.TLS.Certificates}
	s.URL = scheme + "://" + url.User(User).String() + "@" + l.Addr().String()
	if server.ErrorLog = log.New(io.Discard, "", 0); scheme == "smtps" {
		l = tls.NewListener(l, server.TLSConfig)
	}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
	return s
}

type session struct {
	*Server
	loggedIn bool // the library offers a login only over TLS
	to       []string
	conn     *smtp.Conn
	utf8     bool
}

func (s *session) AuthMechanisms() []string {
	if s.OnlyLogin.Load() {
		return []string{sasl.Login, "XOAUTH2"}
	}
	return []string{sasl.Plain}
}

func (s *session) Auth(mechanism string) (sasl.Server, error) {
	if mechanism != s.AuthMechanisms()[0] {
		return nil, smtp.ErrAuthUnknownMechanism
	} else if mechanism == sasl.Login {
		return &login{session: s}, nil
	}
	return sasl.NewPlainServer(s.logIn), nil
}

func (s *session) logIn(_, user, password string) error {
	if s.loggedIn = user == User && password == Password; !s.loggedIn {
		return smtp.ErrAuthFailed
	}
	return nil
}

// login is the server's side of the mechanism LOGIN.
type login struct {
	*session
	user string
}

func (l *login) Next(response []byte) (challenge []byte, done bool, _ error) {
	if l.user != "" {
		return nil, true, l.logIn("", l.user, string(response))
	} else if l.user = string(response); l.user == "" {
		return []byte("Username:"), false, nil
	}
	return []byte("Password:"), false, nil
}

// Mail accepts the senders at example.com.
func (s *session) Mail(from string, o *smtp.MailOptions) error {
	if s.utf8 = o.UTF8; !s.loggedIn {
		return smtp.ErrAuthRequired
	} else if !strings.HasSuffix(from, "@example.com") {
		return &smtp.SMTPError{Code: 550, Message: "the sender is not verified"}
	}
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	select {
	case code := <-s.Refusals:
		return &smtp.SMTPError{Code: code, Message: "not for " + to}
	default:
		s.to = append(s.to, to)
		return nil
	}
}

func (s *session) Data(r io.Reader) error {
	m, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(quotedprintable.NewReader(m.Body))
	subject, invalid := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	s.Messages <- Message{s.to, m.Header, subject, string(body), s.conn.Hostname(), s.utf8}
	return errors.Join(err, invalid)
}

func (s *session) Reset()        { s.to = nil }
func (s *session) Logout() error { return nil }
