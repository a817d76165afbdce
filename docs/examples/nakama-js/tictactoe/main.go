// Command tictactoe serves the game's page and runs a bot that players can challenge. See
// ../../README.md.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"strings"

	"github.com/thronggrid/throng/docs/examples/nakama-js/tictactoe/bot"
	"github.com/thronggrid/throng/netio/client"
)

// folder holds the page and its scripts, relative to the repository root.
const folder = "docs/examples/nakama-js"

func main() {
	log.SetFlags(0)
	serve := flag.String("serve", "127.0.0.1:8000", "`address` at which the page is served")
	flag.Parse()
	nodes, page := flag.Args(), url.Values{}
	if len(nodes) == 0 {
		nodes = []string{"127.0.0.1:7400"}
	}
	for _, node := range nodes {
		page.Add("node", "http://"+node)
	}
	go func() { log.Fatal(http.ListenAndServe(*serve, http.FileServer(http.Dir(folder)))) }()
	log.Fatal(bot.Run(context.Background(), strings.Join(nodes, ","), "bot", func(*client.Client) {
		fmt.Printf("Open http://%s/tictactoe/tictactoe.html?%s\n", *serve, page.Encode())
	}))
}
