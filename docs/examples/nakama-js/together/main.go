// Command together runs two browser players on different nodes with Nakama's client, and kills one
// player's node. See ../../README.md.
package main

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
)

// folder holds the page and its scripts, relative to the repository root.
const folder = "docs/examples/nakama-js"

// patience is the timeout for the whole run.
const patience = 2 * time.Minute

// options holds the command-line arguments.
type options struct {
	nodes                  []string // URLs, ordered by node number
	apiKey, cluster, shots string
}

func main() {
	log.SetFlags(0)
	var o options
	flag.StringVar(&o.apiKey, "api-key", "defaultkey", "the game's API key")
	flag.StringVar(&o.cluster, "cluster", "data/cluster", "`directory` of the cluster")
	flag.StringVar(&o.shots, "screenshots", "", "`directory` for screenshots (default temporary)")
	serve := flag.String("serve", "", "only serve the page, at this `address`")
	flag.Parse()
	if o.nodes = flag.Args(); len(o.nodes) == 0 {
		for _, port := range []string{"7400", "7410", "7420"} { // as in make cluster
			o.nodes = append(o.nodes, "http://127.0.0.1:"+port)
		}
	}
	if *serve != "" {
		for i := range o.nodes {
			fmt.Printf("at node %d: http://%s/%s\n", i+1, *serve, o.page(i))
		}
		log.Fatal(http.ListenAndServe(*serve, http.FileServer(http.Dir(folder))))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := run(ctx, &o); err != nil {
		log.Fatal(err)
	}
}

// page returns the page URL for a player who starts on node and fails over to the others.
func (o *options) page(node int) string {
	nodes := slices.Concat(o.nodes[node:], o.nodes[:node])
	return "together/together.html?" + url.Values{"node": nodes, "key": {o.apiKey}}.Encode()
}

func run(ctx context.Context, o *options) (err error) {
	if len(o.nodes) < 3 {
		return fmt.Errorf("%d nodes: name three, of which one is killed", len(o.nodes))
	}
	if o.shots == "" {
		o.shots, err = os.MkdirTemp("", "together-")
	} else {
		err = os.MkdirAll(o.shots, 0o700)
	}
	if err != nil {
		return err
	}
	b, err := browser.Open(ctx, folder, "")
	if err != nil {
		return err
	}
	defer b.Close()
	s := &stage{shots: o.shots}
	run := strings.ToLower(rand.Text()[:4]) // makes names unique to this run
	for i, name := range []string{"ada", "bob"} {
		page, err := b.Page(b.URL(o.page(i)))
		if err != nil {
			return err
		}
		s.players = append(s.players, &player{s, page, name + "-" + run})
	}
	s.play(o)
	fmt.Println("Pictures of their pages are in", o.shots)
	return s.err
}
