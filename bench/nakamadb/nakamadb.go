// Package nakamadb creates PostgreSQL databases with the layout of Nakama 3.40, as input for tests
// and benchmarks of the import.
package nakamadb

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Schema is the SQL script that creates the tables and the system user.
//
//go:embed schema.sql
var Schema string

//go:embed game.sql
var game string

// Generate fills the tables with a game of five rows per player. The number of players must be a
// multiple of 100. Player N, counted from 0, is named "playerN" and has the device id
// "device-of-player-N".
func Generate(ctx context.Context, conn *pgx.Conn, players int) error {
	_, err := conn.Exec(ctx, fmt.Sprintf("set game.players = %d; %s", players, game))
	return err
}
