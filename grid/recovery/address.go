package recovery

import (
	"net/mail"
	"strings"

	"golang.org/x/net/idna"
)

// domains maps names as a browser does, but allows underscores and any hyphens.
var domains = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))

// Mailbox returns an account's address with its domain in ASCII and no quotes around its local
// part. Addresses are checked leniently at sign-up, so it also reports whether this is one mailbox.
func Mailbox(address string) (_ string, ok bool) {
	local, domain, _ := strings.Cut(address, "@")
	if strings.HasPrefix(local, `"`) && strings.HasSuffix(local, `"`) {
		if quoted, err := mail.ParseAddress(local + "@x"); err == nil {
			local = strings.TrimSuffix(quoted.Address, "@x")
		}
	}
	domain, err := domains.ToASCII(domain)
	plain := mail.Address{Address: local + "@" + domain}
	parsed, invalid := mail.ParseAddress(plain.String())
	return plain.Address,
		err == nil && invalid == nil && *parsed == plain && !strings.Contains(domain, "@")
}
