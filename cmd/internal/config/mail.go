package config

import "github.com/thronggrid/throng/netio/mail"

// Mail configures the e-mails of account recovery.
type Mail struct {
	URL, PasswordFile, CAFile, From, TemplateDir string
}

func (m *Mail) keys() []Key {
	all := []Key{{
		Name: "smtp_url",
		Doc: "mail server's `URL`: smtp://USER@HOST:PORT for STARTTLS, smtps:// for TLS, or " +
			"smtp+plain:// for a relay without TLS (default none)",
		value: &text{at: &m.URL, check: optional(func(text string) error {
			_, err := mail.ParseURL(text)
			return err
		})},
	}, {
		Name:   "smtp_password_file",
		Doc:    "`file` with the password of the user in smtp_url",
		Secret: true,
		value:  file(&m.PasswordFile),
	}, {
		Name:  "smtp_ca_file",
		Doc:   "PEM `file` of the mail server's certificate authority (default the system's)",
		value: file(&m.CAFile),
	}, {
		Name:  "mail_from",
		Doc:   "sender's `address`, such as \"My Game <no-reply@example.com>\"",
		value: &text{at: &m.From, check: optional(mail.CheckFrom)},
	}, {
		Name:  "mail_template_dir",
		Doc:   "`directory` with the texts of e-mails, such as reset.de.txt (default English)",
		value: &path{text{at: &m.TemplateDir, check: checkPath}, false},
	}}
	for i := range all {
		all[i].Reloadable = true
	}
	return all
}

func (m *Mail) check(c *Config) Mistakes {
	u, err := mail.ParseURL(m.URL)
	missing := ""
	switch {
	case err != nil:
		return nil
	case m.From == "":
		missing = "mail_from"
	case u.User != nil && m.PasswordFile == "":
		missing = "smtp_password_file"
	default:
		return nil
	}
	return Mistakes{c.mistake("smtp_url", " also requires %s",
		c.origins["smtp_url"].spell(missing))}
}
