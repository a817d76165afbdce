package mail

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	netmail "net/mail"
	"net/textproto"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/thronggrid/throng/grid/recovery"
)

// SMTP describes a mail server.
type SMTP struct {
	URL      *url.URL // from ParseURL
	Password string
	From     string         // such as "Dragon Cup <no-reply@example.com>"
	Roots    *x509.CertPool // nil for the system's
}

// ports holds the default port of each scheme.
var ports = map[string]string{"smtp": "587", "smtps": "465", "smtp+plain": "25"}

// ParseURL parses the address of a mail server. The scheme smtp requires STARTTLS, smtps starts
// with TLS, and smtp+plain has neither TLS nor a login.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || ports[u.Scheme] == "" || u.Hostname() == "" ||
		len(u.Path)+len(u.RawQuery) > 1 {
		return nil, errors.New("want smtp://USER@HOST:PORT for STARTTLS, smtps://USER@HOST:PORT " +
			"for TLS, or smtp+plain://HOST:PORT for a relay without TLS")
	}
	if _, has := u.User.Password(); has {
		return nil, errors.New("put the password into smtp_password_file")
	} else if u.User != nil && u.Scheme == "smtp+plain" {
		return nil, errors.New("a login needs TLS: use smtp:// or smtps://")
	}
	return u, nil
}

// CheckFrom validates a sender's address.
func CheckFrom(text string) error {
	if _, err := netmail.ParseAddress(text); err != nil {
		return errors.New("want an address such as \"My Game <no-reply@example.com>\"")
	}
	return nil
}

// The steps of sending at which a server can refuse.
var (
	ErrSender    = errors.New("the sender is refused")
	ErrRecipient = errors.New("the recipient is refused")
)

func isASCII(text string) bool { return len(text) == utf8.RuneCountInString(text) }

// sender returns From with its domain in ASCII, and that domain.
func (s *SMTP) sender() (from *netmail.Address, domain string) {
	from, _ = netmail.ParseAddress(s.From) // CheckFrom has accepted it
	from.Address, _ = recovery.Mailbox(from.Address)
	return from, from.Address[strings.LastIndex(from.Address, "@")+1:]
}

// session connects, logs in and calls use.
func (s *SMTP) session(ctx context.Context, use func(*smtp.Client) error) error {
	host := s.URL.Hostname()
	secure := &tls.Config{ServerName: host, RootCAs: s.Roots, MinVersion: tls.VersionTLS12}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp",
		net.JoinHostPort(host, cmp.Or(s.URL.Port(), ports[s.URL.Scheme])))
	if err != nil {
		return err
	}
	// The library uses the context only to dial, and leaves the connection open if a login fails.
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	policy, stream := gomail.NoTLS, conn
	switch s.URL.Scheme {
	case "smtp":
		policy = gomail.TLSMandatory
	case "smtps":
		stream = tls.Client(conn, secure)
	}
	_, domain := s.sender() // a container's own name is not a domain
	options := []gomail.Option{gomail.WithTLSPolicy(policy), gomail.WithTLSConfig(secure),
		gomail.WithTimeout(timeout), gomail.WithHELO(domain), gomail.WithDialContextFunc(
			func(context.Context, string, string) (net.Conn, error) { return stream, nil })}
	if user := s.URL.User.Username(); user != "" {
		// These two work however the server stores passwords. Without them, the library chooses.
		options = append(options, gomail.WithUsername(user), gomail.WithPassword(s.Password),
			gomail.WithOpportunisticSMTPAuth(gomail.SMTPAuthPlain, gomail.SMTPAuthLogin))
	}
	dialer, err := gomail.NewClient(host, options...)
	if err != nil {
		return err
	}
	client, err := dialer.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	defer client.Quit()
	return use(client)
}

// envelope names the sender, and the recipient unless that is empty.
func (s *SMTP) envelope(c *smtp.Client, to string) error {
	from, _ := s.sender()
	// An e-mail that is marked SMTPUTF8 bounces at a later server without that extension.
	c.SkipSMTPUTF8(isASCII(from.Address + to))
	name := func(command func(string) error, address string, step error) error {
		if has, _ := c.Extension("SMTPUTF8"); !has && !isASCII(address) {
			return fmt.Errorf("%w: the server has no SMTPUTF8, which this address needs", step)
		}
		err := command((&netmail.Address{Address: address}).String())
		if errors.As(err, new(*textproto.Error)) {
			err = fmt.Errorf("%w: %w", step, err)
		}
		return err
	}
	if err := name(c.Mail, from.Address, ErrSender); err != nil || to == "" {
		return err
	}
	return name(c.Rcpt, to, ErrRecipient)
}

// submit sends one e-mail in a session.
func (s *SMTP) submit(c *smtp.Client, to, subject, body string) error {
	to, ok := recovery.Mailbox(to)
	if !ok {
		return fmt.Errorf("%w: the address is malformed", ErrRecipient)
	}
	from, domain := s.sender()
	m := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	m.FromMailAddress(from)
	m.ToMailAddress(&netmail.Address{Address: to})
	m.SetMessageIDWithValue(rand.Text() + "@" + domain)
	m.Subject(subject)
	m.SetBodyString(gomail.TypeTextPlain, body)
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	if err := s.envelope(c, to); err != nil {
		return err
	}
	w, err := c.Data()
	if err == nil {
		_, err = m.WriteTo(w)
	}
	if err != nil {
		return err
	}
	if err = w.Close(); err != nil && !errors.As(err, new(*textproto.Error)) {
		return uncertain{err}
	}
	return err
}

// anyAddress matches the addresses in a server's reply, which must stay out of the log.
var anyAddress = regexp.MustCompile(`\S+@\S+`)

func (s *SMTP) send(ctx context.Context, l *Letter) error {
	err := s.session(ctx,
		func(c *smtp.Client) error { return s.submit(c, l.To, l.Subject, l.Body) })
	if err == nil || errors.As(err, new(uncertain)) {
		return err
	}
	reply, refused := errors.AsType[*textproto.Error](err)
	logged := errors.New(anyAddress.ReplaceAllString(err.Error(), "ADDRESS"))
	if refused && reply.Code < 500 || errors.As(err, new(net.Error)) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return temporary{logged}
	}
	return logged
}

// Check logs in and names the sender. It sends an e-mail only if it is given an address.
func (s *SMTP) Check(ctx context.Context, to string) (roundTrip time.Duration, err error) {
	err = s.session(ctx, func(c *smtp.Client) error {
		began := time.Now()
		_ = c.Noop() // the next command reports a broken connection
		if roundTrip = time.Since(began); to == "" {
			return s.envelope(c, "")
		}
		return s.submit(c, to, "Test from Throng",
			"This e-mail was sent by 'throng config check --connect'.\n")
	})
	return roundTrip, err
}
