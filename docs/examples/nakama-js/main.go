// Command nakama-js runs the example game in Chromium with Nakama's client, and checks that the Go
// SDK sees the same leaderboard. See ../README.md.
package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// patience is the timeout for the whole run.
const patience = time.Minute

func main() {
	log.SetFlags(0)
	apiKey := flag.String("api-key", "defaultkey", "the game's API key")
	keyFile := flag.String("server-key-file", "data/server.key", "`file` with the server key")
	caFile := flag.String("tls-ca-file", "bin/keys/tls.pem", "`file` with the HTTPS certificate")
	flag.Parse()
	server := "http://127.0.0.1:7400"
	if flag.NArg() > 0 {
		server = flag.Arg(0)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := run(ctx, server, *apiKey, *keyFile, *caFile); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, server, apiKey, keyFile, caFile string) error {
	studio, err := dial(ctx, server, keyFile, caFile)
	if err != nil {
		return err
	}
	defer studio.Close()
	board := "weekly-" + strings.ToLower(rand.Text()[:8]) // unique to this run
	_, err = studio.CreateBoard(ctx, leaderboard.CreateRequest{Board: board})
	if err != nil {
		return err
	}
	seen, err := browse(ctx, caFile, url.Values{"url": {server}, "key": {apiKey}, "board": {board}})
	if err != nil {
		return err
	}
	page, err := studio.Page(ctx, leaderboard.PageRequest{Board: board, Rank: 1, Limit: 10})
	if err != nil {
		return err
	}
	var is []standing
	for _, r := range page.Records {
		is = append(is, standing{r.Owner.String(), r.Score})
	}
	if !slices.Equal(is, seen) {
		return fmt.Errorf("the board is %v, and the browser sees %v", is, seen)
	}
	fmt.Println("The Go SDK sees the same ranks over the binary protocol.")
	_, err = studio.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: board})
	return err
}

// folder holds the page and its scripts, relative to the repository root.
const folder = "docs/examples/nakama-js"

// standing is one leaderboard entry.
type standing struct {
	Player string
	Score  int64
}

// browse opens the page in Chromium, and returns the board that players see there.
func browse(ctx context.Context, caFile string, asked url.Values) ([]standing, error) {
	b, err := browser.Open(ctx, folder, caFile)
	if err != nil {
		return nil, err
	}
	defer b.Close()
	page, err := b.Page(b.URL("page.html?" + asked.Encode()))
	if err != nil {
		return nil, err
	}
	result, err := page.Until("document.documentElement.dataset.result", patience)
	if err != nil {
		return nil, err
	}
	var outcome struct {
		Lines []string // the page's output
		Board []standing
		Error string
	}
	if err := json.Unmarshal([]byte(result), &outcome); err != nil {
		return nil, err
	}
	for _, line := range outcome.Lines {
		fmt.Println("in the browser:", line)
	}
	if outcome.Error != "" {
		return nil, errors.New(outcome.Error)
	}
	return outcome.Board, nil
}

// dial connects as a backend, with the server key.
func dial(ctx context.Context, server, keyFile, caFile string) (*client.Client, error) {
	at, err := url.Parse(server)
	if err != nil {
		return nil, err
	}
	key, err := os.ReadFile(keyFile)
	if err != nil {
		return nil, err
	}
	o := client.Options{Credential: client.ServerKey(strings.TrimSpace(string(key)))}
	if at.Scheme == "https" {
		pem, err := os.ReadFile(caFile)
		if err != nil {
			return nil, err
		}
		o.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		o.TLS.RootCAs.AppendCertsFromPEM(pem)
	}
	return client.Dial(ctx, at.Host, o)
}
