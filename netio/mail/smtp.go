package mail

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	netmail "net/mail"
	"net/url"
	"strings"

	gomail "github.com/wneessen/go-mail"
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

func (s *SMTP) message(l *Letter) (*gomail.Msg, error) {
	// An account's address is checked leniently. It must not smuggle in a name or a second address.
	if to, err := netmail.ParseAddress(l.To); err != nil || to.Address != l.To {
		return nil, errors.New("the account's address cannot receive e-mail")
	}
	m := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	m.Subject(l.Subject)
	m.SetBodyString(gomail.TypeTextPlain, l.Body)
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	return m, errors.Join(m.From(s.From), m.To(l.To))
}

func (s *SMTP) send(ctx context.Context, l *Letter) error {
	m, err := s.message(l)
	if err != nil {
		return permanent{err}
	}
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
	policy, auth, stream := gomail.NoTLS, gomail.SMTPAuthPlain, conn
	switch s.URL.Scheme {
	case "smtp":
		policy, auth = gomail.TLSMandatory, gomail.SMTPAuthAutoDiscover
	case "smtps":
		stream = tls.Client(conn, secure)
	}
	options := []gomail.Option{gomail.WithTLSPolicy(policy), gomail.WithTLSConfig(secure),
		gomail.WithTimeout(timeout), gomail.WithDialContextFunc(
			func(context.Context, string, string) (net.Conn, error) { return stream, nil })}
	if user := s.URL.User.Username(); user != "" {
		options = append(options, gomail.WithSMTPAuth(auth), gomail.WithUsername(user),
			gomail.WithPassword(s.Password))
	}
	client, err := gomail.NewClient(host, options...)
	if err == nil {
		err = client.DialAndSendWithContext(ctx, m)
	}
	if m.IsDelivered() {
		return nil // only the goodbye can have failed
	}
	refusal, refused := errors.AsType[*gomail.SendError](err)
	err = errors.New(strings.ReplaceAll(err.Error(), l.To, "the player")) // for the log
	if refused && refusal.ErrorCode() >= 500 {
		return permanent{err}
	}
	return err
}
