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
}

// Server is a running mail server.
type Server struct {
	URL                  string
	CAFile, PasswordFile string
	Messages             chan Message
	// Refusals holds the SMTP codes with which the server answers the next recipients.
	Refusals chan int
}

// Start starts a server for the scheme smtp or smtps, until the test ends.
func Start(t *testing.T, scheme string) *Server {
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
		func(*smtp.Conn) (smtp.Session, error) { return &session{Server: s}, nil }))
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
}

func (s *session) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *session) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if s.loggedIn = user == User && password == Password; !s.loggedIn {
			return smtp.ErrAuthFailed
		}
		return nil
	}), nil
}

func (s *session) Mail(string, *smtp.MailOptions) error {
	if !s.loggedIn {
		return smtp.ErrAuthRequired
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
	s.Messages <- Message{s.to, m.Header, subject, string(body)}
	return errors.Join(err, invalid)
}

func (s *session) Reset()        { s.to = nil }
func (s *session) Logout() error { return nil }
