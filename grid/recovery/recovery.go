// Package recovery lets players reset a password and verify an e-mail address with a one-time code.
//
//	SendReset, Reset, Reclaim  for a player who cannot log in
//	SendVerification, Verify   for a player who is logged in
//
// # Invariants
//
//	I1  Neither the reply to SendReset nor its timing depends on whether the address has an
//	    account: the lookup happens in the background. Reset does the same work for a wrong
//	    code as for an unknown address.
//	I2  A code is stored only as a hash. It works once, for CodeLife, and only while the
//	    account has the same address and password.
//	I3  An account or address gets at most MailsMax codes at once, and then one per CodeLife,
//	    for each purpose, and as many again from staff and backends. Further requests are
//	    dropped. A new code leaves earlier ones valid, so a stranger cannot lock the owner out.
//	I4  A request for an e-mail is stored before it is answered, until a node has sent the
//	    e-mail or given up. After a crash, the player may get two e-mails; see requests.go.
//
// The table recovery_codes holds hashes and expiry times, of codes and of rate limits. It names
// neither users nor addresses. The table recovery_mails does, but has no codes and keeps a row for
// about CodeLife at most. Requests fail if the node has no grid.Mailer.
package recovery

import (
	"cmp"
	"context"
	"net/netip"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// The limits on codes.
const (
	CodeLife = time.Hour // how long an e-mailed code works
	MailsMax = 5         // e-mails to one account or address at once; then one per hour
)

// The values of grid.Mail.Purpose.
const (
	ForReset  = "reset"
	ForVerify = "verify"
)

// The message kinds of recovery requests.
const (
	KindSendReset        grid.Kind = 0x3601
	KindReset            grid.Kind = 0x3602
	KindSendVerification grid.Kind = 0x3603
	KindVerify           grid.Kind = 0x3604
	KindReclaim          grid.Kind = 0x3605
)

const everywhere = grid.Script | grid.SDK | grid.Function

var (
	// SendReset e-mails a code that resets a password.
	SendReset = grid.Operation[*SendResetRequest, Done]{Decode: decodeDone,
		Kind: KindSendReset, Name: "recovery.send_reset", Changes: true, Once: true,
		Expose: everywhere | grid.Guest | grid.Admin}
	// Reset sets a new password, and ends all of the account's sessions and tokens.
	Reset = grid.Operation[*ResetRequest, Done]{Decode: decodeDone,
		Kind: KindReset, Name: "recovery.reset", Changes: true, Once: true,
		Expose: everywhere | grid.Guest}
	// Reclaim resets a password, and lists or removes the account's other logins.
	Reclaim = grid.Operation[*ReclaimRequest, ReclaimReply]{Decode: decodeReclaimReply,
		Kind: KindReclaim, Name: "recovery.reclaim", Changes: true, Once: true,
		Since: grid.GrantLevel, Expose: everywhere | grid.Guest}
	// SendVerification e-mails a code that verifies the account's address.
	SendVerification = grid.Operation[*SendVerificationRequest, Done]{Decode: decodeDone,
		Kind: KindSendVerification, Name: "recovery.send_verification", Changes: true,
		Once: true, Expose: everywhere | grid.Admin}
	// Verify marks the account's address as verified.
	Verify = grid.Operation[*VerifyRequest, Done]{Decode: decodeDone,
		Kind: KindVerify, Name: "recovery.verify", Changes: true, Once: true, Expose: everywhere}
)

// Feature declares account recovery.
var Feature = grid.Feature{
	Kinds:  0x3600,
	Scopes: "players",
	Ops: func(s grid.Services) []grid.Op {
		r := newService(&s)
		return []grid.Op{
			SendReset.ServedBy(readSendReset, r.sendReset, appendDone),
			Reset.ServedBy(readReset, r.reset, appendDone),
			SendVerification.ServedBy(readSendVerification, r.sendVerification, appendDone),
			Verify.ServedBy(readVerify, r.verify, appendDone),
			Reclaim.ServedBy(readReclaim, r.reclaim, appendReclaimReply),
		}
	},
	Task:   newTask,
	Tables: []*record.Table{table, mails},
	Expire: func(ctx context.Context, s record.Store, now int64) error {
		return tables.Expire(ctx, s, table, now)
	},
}

// SendResetRequest asks for a code that resets the password of the account with an address. It
// succeeds whether or not there is such an account.
//
//codec:generate request read=readSendReset required=1
type SendResetRequest struct {
	Email    string `sdk:"required"` // the account's e-mail address
	Language string // the e-mail's language, such as "de"; defaults to the account's
}

// ResetRequest sets a new password with an e-mailed code.
//
//codec:generate request read=readReset
type ResetRequest struct {
	Email    string `sdk:"required"`
	Code     string `sdk:"required"` // case, spaces and dashes do not matter
	Password string `sdk:"required"` // the new password
}

// ReclaimRequest sets a new password with an e-mailed code, and can remove all other logins in the
// same step. That leaves an intruder who has linked a device no time to come back.
//
//codec:generate request read=readReclaim required=3
type ReclaimRequest struct {
	Email    string `sdk:"required"`
	Code     string `sdk:"required"` // case, spaces and dashes do not matter
	Password string `sdk:"required"` // the new password
	Unlink   bool   // remove the other logins
}

// ReclaimReply lists the logins that the account had besides its address.
//
//codec:generate reply
type ReclaimReply struct {
	Logins []account.Identity // they still work, unless the request has removed them
}

// SendVerificationRequest asks for a code that verifies an account's e-mail address.
//
//codec:generate request read=readSendVerification required=0
type SendVerificationRequest struct {
	User     grid.ID `codec:"user,nil"` // defaults to the caller
	Language string  // the e-mail's language, such as "de"; defaults to the account's
}

// VerifyRequest verifies an account's e-mail address with an e-mailed code.
//
//codec:generate request read=readVerify
type VerifyRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller
	Code string  `sdk:"required"`   // case, spaces and dashes do not matter
}

// Done is the empty reply of a successful operation.
//
//codec:generate reply
type Done struct{}

// ErrCode rejects a code. It does not say why, because that would reveal whether an account exists.
var ErrCode = fault.Define(fault.InvalidArgument, "recovery.wrong_code",
	"The code is wrong, has expired or was already used.")

var errNoMail = fault.New(fault.FailedPrecondition, "this server cannot send e-mail")

// Each node limits the requests of a player, and of a network, which many players may share.
var (
	playerRate  = rate.Every(30*time.Second, 10, "")
	networkRate = rate.Every(4*time.Second, 30, "")
)

type service struct {
	*grid.Services
	accounts account.Client
	callers  rate.Buckets
}

func newService(s *grid.Services) *service {
	return &service{Services: s, accounts: account.Client{Calls: s.Calls}}
}

// admit applies the limits that depend only on the caller, so that an error reveals nothing.
func (s *service) admit(c *grid.Caller) error {
	if c.Server {
		return nil
	}
	var err error
	now := s.Clock.Micros() * 1000
	if c.User != (grid.ID{}) {
		err = s.callers.Take(rate.Key(c.User), &playerRate, now)
	}
	if err == nil && c.Peer != nil {
		from, _ := netip.ParseAddrPort(c.Peer.Addr) // the transport supplies a valid address
		err = s.callers.Take(rate.Network(from.Addr()), &networkRate, now)
	}
	if err == nil {
		return nil
	}
	return &fault.Error{Code: fault.ResourceExhausted, Retry: fault.Of(err).Retry,
		Message: "Too many codes were requested or tried: wait a while."}
}

// owner returns the account with an address, or an empty account.
func (s *service) owner(ctx context.Context, address string) (*account.Account, error) {
	x, err := s.accounts.WithEmail(ctx, address)
	if fault.CodeOf(err) == fault.NotFound {
		return new(account.Account), nil
	}
	return x, err
}

func (s *service) sendReset(
	ctx context.Context, c *grid.Caller, r *SendResetRequest,
) (Done, error) {
	if _, err := account.NewIdentity(account.Email, r.Email); err != nil {
		return Done{}, err
	}
	return Done{}, s.queue(ctx, c, &mailRequest{address: r.Email, language: r.Language})
}

func (s *service) sendVerification(
	ctx context.Context, c *grid.Caller, r *SendVerificationRequest,
) (Done, error) {
	x, err := s.accountOf(ctx, c, r.User)
	if err != nil {
		return Done{}, err
	} else if x.Email() == "" {
		return Done{}, fault.New(fault.FailedPrecondition, "The account has no e-mail address.")
	}
	return Done{}, s.queue(ctx, c, &mailRequest{user: x.User, language: r.Language})
}

// queue checks a request for an e-mail, completes it and hands it over.
func (s *service) queue(ctx context.Context, c *grid.Caller, r *mailRequest) error {
	if _, none := s.Records.(record.None); none {
		return record.ErrNone
	} else if s.Mailer == nil {
		return errNoMail
	} else if err := cmp.Or(grid.CheckText("language", r.language), s.admit(c)); err != nil {
		return err
	}
	r.trusted = c.Server && !c.Script
	return s.accept(ctx, r)
}

// accountOf returns the account that a request is about.
func (s *service) accountOf(
	ctx context.Context, c *grid.Caller, user grid.ID,
) (*account.Account, error) {
	user, err := c.Whom(user)
	if err != nil {
		return nil, err
	}
	return s.accounts.Get(ctx, user)
}

func (s *service) reset(ctx context.Context, c *grid.Caller, r *ResetRequest) (Done, error) {
	x, secret, err := s.prepareReset(ctx, c, r)
	if err != nil {
		return Done{}, err
	}
	return Done{}, s.redeem(ctx, codeID(ForReset, x, r.Code), func(ctx context.Context) error {
		return s.accounts.Confirm(ctx, x.User, x.Email(), secret)
	})
}

func (s *service) reclaim(
	ctx context.Context, c *grid.Caller, r *ReclaimRequest,
) (reply ReclaimReply, _ error) {
	x, secret, err := s.prepareReset(ctx, c, &ResetRequest{r.Email, r.Code, r.Password})
	if err != nil {
		return reply, err
	} else if x.Banned && r.Unlink { // before the code is used up
		return reply, account.ErrBanned
	}
	err = s.redeem(ctx, codeID(ForReset, x, r.Code), func(ctx context.Context) (err error) {
		reply.Logins, err = s.accounts.Reclaim(ctx, x.User, x.Email(), secret, r.Unlink)
		return err
	})
	return reply, err
}

// prepareReset checks a code, and returns its account and the hash of the new password.
func (s *service) prepareReset(
	ctx context.Context, c *grid.Caller, r *ResetRequest,
) (x *account.Account, secret []byte, err error) {
	if err := cmp.Or(account.CheckPassword(r.Password), s.admit(c)); err != nil {
		return nil, nil, err
	}
	if x, err = s.owner(ctx, r.Email); err != nil {
		return nil, nil, err
	}
	// Only a valid code is worth a password hash, and a busy node must not use up the code.
	// A step skips this check, because its earlier attempt may have used the code.
	if grid.StepRequest(ctx).Seq == 0 {
		id := codeID(ForReset, x, r.Code)
		err = s.Records.View(ctx, func(v record.Reader) error { return s.check(v, id) })
	}
	if err == nil {
		secret, err = s.accounts.HashPassword(ctx, r.Password)
	}
	return x, secret, err
}

func (s *service) verify(ctx context.Context, c *grid.Caller, r *VerifyRequest) (Done, error) {
	if err := s.admit(c); err != nil {
		return Done{}, err
	}
	x, err := s.accountOf(ctx, c, r.User)
	if err != nil {
		return Done{}, err
	}
	return Done{}, s.redeem(ctx, codeID(ForVerify, x, r.Code), func(ctx context.Context) error {
		return s.accounts.Confirm(ctx, x.User, x.Email(), nil)
	})
}
