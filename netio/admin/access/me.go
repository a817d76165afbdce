package access

import (
	"bytes"
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

var meRoutes = route.List(GetMe, Logout, SetPassword, StartCodes, ConfirmCodes, DisableCodes)

// The routes for the caller's own account.
var (
	GetMe = route.New(route.Spec{Name: "me.get", Pattern: "GET /admin/me",
		Doc: "Show your name and scopes", Scope: route.Self}, getMe)
	Logout = route.New(route.Spec{Name: "me.logout", Pattern: "POST /admin/me/logout",
		Doc: "Log out", Scope: route.Self, Changes: true}, logout)
	SetPassword = route.New(route.Spec{Name: "me.set_password", Pattern: "POST /admin/me/password",
		Doc: "Change your password", Scope: route.Self, Changes: true}, setPassword)
	StartCodes = route.New(route.Spec{Name: "me.start_codes", Pattern: "POST /admin/me/codes/start",
		Doc: "Start setting up one-time codes", Scope: route.Self, Changes: true}, startCodes)
	ConfirmCodes = route.New(route.Spec{
		Name: "me.confirm_codes", Pattern: "POST /admin/me/codes/confirm",
		Doc: "Turn on one-time codes", Scope: route.Self, Changes: true}, confirmCodes)
	DisableCodes = route.New(route.Spec{
		Name: "me.disable_codes", Pattern: "POST /admin/me/codes/disable",
		Doc: "Turn off one-time codes", Scope: route.Self, Changes: true}, disableCodes)
)

// Me describes the caller.
type Me struct {
	route.Actor
	CodeEnabled       bool `json:"code_enabled"`
	RecoveryCodesLeft int  `json:"recovery_codes_left"`
	// MustEnroll is set if the caller has no scopes until one-time codes are set up.
	MustEnroll bool `json:"must_enroll"`
}

func getMe(c *route.Call, _ *route.Empty) (Me, error) {
	if c.Actor.Kind != route.ByPassword {
		return Me{Actor: c.Actor}, nil
	}
	m, _, err := members.get(c, c.Actor.Name)
	return Me{c.Actor, m.Codes.enabled(), len(m.Codes.Recovery), len(c.Actor.Scopes) == 0}, err
}

func logout(c *route.Call, _ *route.Empty) (route.Empty, error) {
	if c.Actor.Kind == route.ByToken || c.Actor.Kind == route.ByKey {
		return route.Empty{}, fault.New(fault.FailedPrecondition, "this request has no session")
	}
	err := members.update(c, c.Actor.Name, func(m *member) error {
		if m.Kind == route.ByLink {
			return errDelete
		}
		m.Sessions = slices.DeleteFunc(m.Sessions, func(s session) bool { return s.isCallers(c) })
		return nil
	})
	if err == nil {
		setCookie(c, sessionCookie, "", -time.Second, http.SameSiteStrictMode)
	}
	return route.Empty{}, err
}

// Proof repeats the caller's credentials, so that a stolen session cannot take over the account.
type Proof struct {
	Password string `json:"password"`
	Code     string `json:"code,omitempty"` // needed if one-time codes are on
}

// SetPasswordRequest holds the caller's current credentials and new password.
type SetPasswordRequest struct {
	Proof
	NewPassword string `json:"new_password"`
}

func setPassword(c *route.Call, q *SetPasswordRequest) (route.Empty, error) {
	hash, err := hashPassword(c, q.NewPassword)
	if err != nil {
		return route.Empty{}, err
	}
	return route.Empty{}, updateSelf(c, &q.Proof, func(m *member) {
		m.Password = hash
		m.endOtherSessions(c)
	})
}

var (
	errNoPassword = fault.New(fault.FailedPrecondition,
		"this works only for staff accounts that log in with a password")
	// errProof is not fault.Unauthenticated, because the session is still valid.
	errProof = fault.New(fault.InvalidArgument, "the current password is wrong")
)

// updateSelf changes the caller's account after checking the caller's credentials again.
func updateSelf(c *route.Call, q *Proof, change func(*member)) error {
	if c.Actor.Kind != route.ByPassword {
		return errNoPassword
	}
	verified, err := verifyPassword(c, c.Actor.Name, q.Password)
	if fault.CodeOf(err) == fault.Unauthenticated {
		return errProof
	} else if err != nil {
		return err
	}
	return members.update(c, c.Actor.Name, func(m *member) error {
		if !bytes.Equal(m.Password, verified.Password) {
			return c.Refuse(errProof)
		}
		if m.Codes.enabled() && !m.Codes.use(q.Code, now(c)) {
			return c.Refuse(fault.New(fault.InvalidArgument, wrongCode))
		}
		m.refundAttempt()
		change(m)
		return nil
	})
}
