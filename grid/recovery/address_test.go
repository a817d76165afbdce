package recovery

import (
	"net/mail"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

func FuzzMailbox(f *testing.F) {
	for _, address := range []string{`"a\"b"@x.test`, "a>,<b@müller.test", "a@x.test＠y.test", "a@x.test\r\nRSET"} {
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		if mailbox, ok := Mailbox(address); ok {
			sent := (&mail.Address{Address: mailbox}).String()
			all, err := mail.ParseAddressList(sent)
			if err != nil || len(all) != 1 || strings.Count(sent, "@") != 1 || strings.ContainsAny(sent, "\r\n") {
				t.Errorf("%q is sent as %q: %v", address, sent, err)
			}
		}
	})
}

func TestNotationsOfAMailboxShareALimit(t *testing.T) {
	limits := map[grid.ID]bool{}
	for _, address := range []string{"ada+1@x.test", `"a\da"@x.test`, "ada@ｘ.test", "ada@x\u00ad.test"} {
		ids := limitIDs(ForVerify,
			&account.Account{Identities: []account.Identity{{Provider: account.Email, ID: address}}})
		limits[ids[len(ids)-1]] = true
	}
	if len(limits) != 1 {
		t.Errorf("there are %d limits", len(limits))
	}
}
