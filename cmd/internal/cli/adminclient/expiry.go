package adminclient

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/config"
)

// ExpiresIn defines the flag --expires-in. Unlike a standard duration flag, it accepts days.
func ExpiresIn(cmd *cobra.Command, usage string) *time.Duration {
	var d time.Duration
	cmd.Flags().Func("expires-in", usage, func(text string) (err error) {
		if d, err = config.ParseDuration(text); err != nil {
			return errors.New("want a duration such as 12h or 7d")
		}
		return nil
	})
	return &d
}
