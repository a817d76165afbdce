package access

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"image/png"
	"slices"
	"strings"
	"time"

	"github.com/pquerna/otp/hotp"
	"github.com/pquerna/otp/totp"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	stepSeconds   = 30 // how often an authenticator app shows a new code
	recoveryCodes = 10

	wrongCode = "the code is wrong or was already used"
)

// codes holds an account's time-based one-time codes (TOTP, RFC 6238).
type codes struct {
	Secret   string   `json:"secret,omitempty"`
	Pending  string   `json:"pending,omitempty"`  // a new secret that is not confirmed yet
	Step     uint64   `json:"step,omitempty"`     // the time step of the last accepted code
	Recovery []string `json:"recovery,omitempty"` // hashes of the unused recovery codes
}

func (s *codes) enabled() bool { return s.Secret != "" }

// use reports whether code is a valid one-time code or recovery code, and marks it as used. The
// app's clock may be off by one step.
func (s *codes) use(code string, at time.Time) bool {
	code = strings.ToUpper(strings.NewReplacer(" ", "", "-", "").Replace(code))
	current := uint64(at.Unix() / stepSeconds)
	for step := max(current-1, s.Step+1); step <= current+1; step++ {
		if hotp.Validate(code, step, s.Secret) {
			s.Step = step
			return true
		}
	}
	i := slices.Index(s.Recovery, hashOf(code))
	if i >= 0 {
		s.Recovery = slices.Delete(s.Recovery, i, i+1)
	}
	return i >= 0
}

// CodeSetup holds a new secret for an authenticator app.
type CodeSetup struct {
	Secret string `json:"secret"`
	Image  string `json:"image"` // a QR code, as a data URL
}

// startCodes creates a secret, which takes effect when confirmCodes receives a code for it.
func startCodes(c *route.Call, q *Proof) (CodeSetup, error) {
	key, err := totp.Generate(
		totp.GenerateOpts{Issuer: "Throng", AccountName: cmp.Or(c.Actor.Name, c.Actor.Kind)})
	if err != nil {
		return CodeSetup{}, err
	}
	var picture bytes.Buffer
	qr, err := key.Image(200, 200)
	if err == nil {
		err = png.Encode(&picture, qr)
	}
	if err == nil {
		err = updateSelf(c, q, func(m *member) { m.Codes.Pending = key.Secret() })
	}
	return CodeSetup{key.Secret(),
		"data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())}, err
}

// ConfirmCodesRequest holds the first code from the authenticator app.
type ConfirmCodesRequest struct {
	Code string `json:"code"`
}

// RecoveryCodes holds codes that each replace the authenticator app once.
type RecoveryCodes struct {
	Codes []string `json:"codes"`
}

func confirmCodes(c *route.Call, q *ConfirmCodesRequest) (reply RecoveryCodes, err error) {
	if c.Actor.Kind != route.ByPassword {
		return reply, errNoPassword
	}
	if _, err := throttleAddress(c); err != nil {
		return reply, err
	}
	var hashes []string
	for range recoveryCodes {
		code := rand.Text()[:16]
		hashes = append(hashes, hashOf(code))
		reply.Codes = append(reply.Codes, code[:4]+"-"+code[4:8]+"-"+code[8:12]+"-"+code[12:])
	}
	return reply, members.update(c, c.Actor.Name, func(m *member) error {
		m.Codes = codes{Secret: m.Codes.Pending, Recovery: hashes}
		if !m.Codes.enabled() || !m.Codes.use(q.Code, now(c)) {
			return fault.New(fault.InvalidArgument, wrongCode)
		}
		m.endOtherSessions(c)
		return nil
	})
}

func disableCodes(c *route.Call, q *Proof) (route.Empty, error) {
	policy, _, err := policies.get(c, "")
	if policy.RequireCodes {
		err = fault.New(fault.FailedPrecondition, "one-time codes are required for all staff")
	}
	if err == nil {
		err = updateSelf(c, q, func(m *member) { m.Codes = codes{} })
	}
	return route.Empty{}, err
}
