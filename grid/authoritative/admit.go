package authoritative

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Play usually reserves seats without asking the handler, which decides when the player joins. It
// asks first where a refusal would be costly: after another match has refused the player, before a
// party is told where to go, and before a lone player gives up a seat.

// admission is the body of askAdmit.
type admission struct {
	Applicant
	moves bool      // the applicant has a seat elsewhere, and only wants one with other players
	users []grid.ID // who needs seats, including the applicant
}

func (a *admission) message(id grid.ID) []byte {
	b := a.Applicant.append(newMessage(askAdmit, id, applicantFields+1+len(a.users)))
	return appendIDs(pack.AppendBool(b, a.moves), a.users)
}

// readAdmission reads the n fields of askAdmit.
func readAdmission(in *pack.Cursor, n int) (a admission, err error) {
	a.Applicant, err = readApplicant(in)
	if err != nil {
		return a, err
	}
	a.moves = in.Bool()
	a.users, err = readIDs(in, n-applicantFields-1)
	return a, cmp.Or(err, in.Err())
}

func appendIDs(b []byte, all []grid.ID) []byte {
	for _, id := range all {
		b = pack.AppendBytes(b, id[:])
	}
	return b
}
