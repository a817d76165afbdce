package process

import "context"

// Checkpoint makes the server write a checkpoint to its database at full speed, and waits for it.
func (t *Throng) Checkpoint(ctx context.Context) error {
	_, err := output(ctx, t.Program(),
		append([]string{"admin", "checkpoint", "now", "--rate", "1GiB"}, t.AdminFlags()...)...)
	return err
}
