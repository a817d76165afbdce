package golang

import (
	"context"

	gonk "github.com/thronggrid/throng/golang/nk"
)

// CodeSeater is implemented by the runtime.NakamaModule of Throng. Its methods are variants of
// Seater's MatchPlay.
type CodeSeater interface {
	// MatchPlayExisting fails unless a match has the code.
	MatchPlayExisting(ctx context.Context, handler string, userIDs []string,
		code string) (string, error)
	// MatchPlayNewCode creates a match with an unused code.
	MatchPlayNewCode(ctx context.Context, handler string, userIDs []string,
		params map[string]any) (id, code string, err error)
}

var _ CodeSeater = (*gonk.Module)(nil)
