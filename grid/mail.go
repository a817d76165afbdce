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
	// Queue returns at once. Later, the Mailer calls compose and sends its result, unless that is
	// nil. Queue fails if no way to send is configured, or if too much mail is waiting.
	Queue(compose func(context.Context) (*Mail, error)) error
}
