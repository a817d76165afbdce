package sql

import "context"

// alterTable runs a schema change that may take long, such as building an index.
func (p *pool) alterTable(ctx context.Context, statement string) error {
	if p.cockroach.Load() { // it advises against schema changes in explicit transactions
		_, err := p.Exec(ctx, statement)
		return err
	}
	conn, err := p.acquire(ctx)
	if err != nil {
		return err
	}
	defer p.release(conn) // closes the connection if its transaction has failed
	state := stateOf(conn)
	// One message, because no timeout would free the table's lock if this node froze before COMMIT.
	_, err = conn.Exec(ctx, state.BeginLong("", state.setup)+"; "+statement+"; COMMIT")
	return err
}
