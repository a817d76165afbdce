package node

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"io/fs"
	"os"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/mail"
)

// openMailer creates the sender of e-mails.
func (n *Node) openMailer() error {
	n.mailer = mail.New(func() mail.Sender {
		send := n.scripts.MailCallback()
		if send == nil {
			return nil
		}
		return func(ctx context.Context, l *mail.Letter) error {
			return send(ctx, &l.Mail, l.Subject, l.Body)
		}
	}, n.log)
	return n.configureMailer(n.config)
}

func (n *Node) configureMailer(c *config.Config) error {
	s, key, err := mailSettings(&c.Mail)
	if err != nil {
		return config.Mistakes{c.FileError(key, err)}
	}
	n.mailer.Configure(&s)
	n.secrets.smtpPassword = cmp.Or(s.SMTP, new(mail.SMTP)).Password
	return nil
}

// mailSettings builds the settings and reads their files. With an error it returns the file's key.
func mailSettings(c *config.Mail) (s mail.Settings, key string, err error) {
	if s.Templates, err = mail.LoadTemplates(c.TemplateDir); err != nil || c.URL == "" {
		return s, "mail_template_dir", err
	}
	s.SMTP = &mail.SMTP{From: c.From}
	s.SMTP.URL, _ = mail.ParseURL(c.URL) // already validated
	passwords, err := readProviderSecrets(c.PasswordFile)
	if s.SMTP.Password = cmp.Or(passwords...); err != nil || c.CAFile == "" {
		return s, "smtp_password_file", err
	}
	pem, err := os.ReadFile(c.CAFile)
	if s.SMTP.Roots = x509.NewCertPool(); err == nil && !s.SMTP.Roots.AppendCertsFromPEM(pem) {
		err = errors.New("the file has no PEM certificate")
	}
	return s, "smtp_ca_file", withoutPath(err)
}

// checkMailFiles is the part of CheckSecrets that covers e-mail.
func checkMailFiles(c *config.Config) config.Mistakes {
	_, key, err := mailSettings(&c.Mail)
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return config.Mistakes{c.FileError(key, err)}
}
