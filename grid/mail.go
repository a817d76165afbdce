package grid

import "context"

// Mail is an e-mail with a one-time code.
type Mail struct {
	Purpose  string // "reset" or "verify"
	To       string // the address
	Language string // such as "pt-BR"; may be empty
	Code     string
	Minutes  int // how long the code is valid
	User     ID
	Names
	// Logins lists the account's other logins for a reset, such as "device (2), google".
	Logins string
}

// Mailer sends e-mail in the background. Package netio/mail implements it.
type Mailer interface {
	// Queue returns at once, and ignores an order that it has. It fails if no way to send is
	// configured, or if too much mail is waiting.
	Queue(MailOrder) error
	// Has reports whether the Mailer is still working on an order.
	Has(order ID) bool
}

// MailOrder asks a Mailer for one e-mail.
type MailOrder struct {
	ID ID
	// Compose returns the e-mail, or nil if there is none to send.
	Compose func(context.Context) (*Mail, error)
	// Done is called once the order must not be tried again. It is not called if the node stops
	// first, or if Compose fails for another reason than a rate limit.
	Done func(context.Context) error
}
