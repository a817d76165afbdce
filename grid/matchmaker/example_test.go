package matchmaker_test

import (
	"context"
	"fmt"
	"log"

	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/client"
)

func Example() {
	ctx := context.Background()
	player, err := client.Dial(ctx, "127.0.0.1:7400", client.Options{Credential: client.Custom("player-Ada")})
	if err != nil {
		log.Fatal(err)
	}
	defer player.Close()

	_, err = player.AddTicket(ctx, matchmaker.Ticket{Min: 2, Max: 4,
		Properties: `{"mode":"duel","skill":1200}`,
		Query:      "+properties.mode:duel +properties.skill:>=1100 +properties.skill:<=1300"})
	if err != nil {
		log.Fatal(err)
	}
	found, err := player.Matched(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(found.Match)
}
