package nakama

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// account is a player, with the state that the server has acknowledged.
type account struct {
	index     int
	name      string // both the custom ID and the username
	id, token string
	written   bool // changed since the last read-back
	progress
	tried   int      // requests of the social workloads
	entries []string // what the latest of those workloads has added to a list
}

type progress struct{ Level, Coins, Score int }

// authenticate creates an account or logs in to it, and checks that the token belongs to it.
func (c *client) authenticate(a *account, create bool) (string, time.Time, error) {
	query := "false"
	if create {
		query = "true&username=" + a.name
	}
	reply, err := c.call(nil, "POST /v2/account/authenticate/custom?create="+query,
		`{"id":"`+a.name+`"}`)
	if err != nil {
		return "", time.Time{}, err
	}
	token, _ := field(reply, "token")
	var claims struct {
		UID, Usn string
		Exp      int64
	}
	if parts := bytes.Split(token, []byte(".")); len(parts) == 3 {
		text, _ := base64.RawURLEncoding.AppendDecode(nil, parts[1])
		err = json.Unmarshal(text, &claims)
	}
	if create {
		a.id = claims.UID
	}
	if err != nil || a.id == "" || claims.UID != a.id || claims.Usn != a.name ||
		bytes.Contains(reply, []byte(`"created":true`)) != create {
		err = wrong(reply, "a session of %s, with created=%t", a.name, create)
	}
	return string(token), time.Unix(claims.Exp, 0), err
}

func (c *client) login(a *account) error {
	_, _, err := c.authenticate(a, false)
	return err
}

func (c *client) signUp(*account) error {
	list := &c.signedUp[c.index]
	a := account{name: fmt.Sprintf("%s-%d-%d", c.run, c.index, len(*list)), written: true}
	_, _, err := c.authenticate(&a, true)
	*list = append(*list, a)
	return err
}

func (c *client) getAccount(a *account) error {
	return c.expect(a, "GET /v2/account", "", "id", a.id, "username", a.name, "custom_id", a.name)
}

func (c *client) writeSave(a *account) error {
	a.Level, a.written = a.Level+1, true
	return c.expect(a, "PUT /v2/storage", fmt.Sprintf(`{"objects":[{"collection":"bench",`+
		`"key":"save","value":"{\"level\":%d,\"hero\":\"%s\",`+
		`\"items\":[\"sword\",\"shield\",\"potion\"]}"}]}`, a.Level, a.name),
		"collection", "bench", "key", "save", "user_id", a.id)
}

func (c *client) readSave(a *account) error {
	reply, err := c.call(a, "POST /v2/storage",
		`{"object_ids":[{"collection":"bench","key":"save","user_id":"`+a.id+`"}]}`)
	if err != nil {
		return err
	}
	var list struct{ Objects []struct{ Value string } }
	var save struct {
		Level int
		Hero  string
		Items []string
	}
	if json.Unmarshal(reply, &list) != nil || len(list.Objects) != 1 ||
		json.Unmarshal([]byte(list.Objects[0].Value), &save) != nil || save.Level != a.Level ||
		save.Hero != a.name || !slices.Equal(save.Items, []string{"sword", "shield", "potion"}) {
		return wrong(reply, "the save of %s at level %d", a.name, a.Level)
	}
	return nil
}

func (c *client) listFriends(a *account) error {
	n := c.listers()
	a = &c.accounts[a.index%n]
	reply, err := c.call(a, "GET /v2/friend?limit=100", "")
	if err != nil {
		return err
	}
	var seen [friendCount + 1]bool
	var id, name []byte
	ids, names := reply, reply
	for range friendCount {
		id, ids = field(ids, "id")
		name, names = field(names, "username")
		i, _ := strconv.Atoi(strings.TrimPrefix(string(name), c.run+"-"))
		if i < n || i/n > friendCount || i%n != a.index || seen[i/n] ||
			string(id) != c.accounts[i].id {
			return wrong(reply, "each friend of %s once", a.name)
		}
		seen[i/n] = true
	}
	id, _ = field(ids, "id")
	if id != nil || bytes.Count(reply, []byte(`state":0`)) != friendCount {
		return wrong(reply, "%d mutual friends", friendCount)
	}
	return nil
}

// improve raises the player's score by an irregular amount, so that the rank changes too.
func (a *account) improve() string {
	a.Score, a.written = a.Score+1+(a.Score+a.index)*7919%10007, true
	return strconv.Itoa(a.Score)
}

func (c *client) writeScore(a *account) error { return c.submit(a, "-scores", a.improve()) }

func (c *client) submit(a *account, board, score string) error {
	return c.expect(a, "POST /v2/leaderboard/"+c.run+board, `{"score":"`+score+`"}`,
		"owner_id", a.id, "score", score)
}

func (c *client) readScore(a *account) error {
	reply, err := c.call(a, "GET /v2/leaderboard/"+c.run+"-scores?limit=1&owner_ids="+a.id, "")
	_, own, _ := bytes.Cut(reply, []byte(`"owner_records"`))
	if score, _ := field(own, "score"); err == nil && string(score) != strconv.Itoa(a.Score) {
		return wrong(reply, "score %d for %s", a.Score, a.name)
	}
	return err
}

// listAround reads the leaderboard on which account i has rank i+1.
func (c *client) listAround(a *account) error {
	const count = 10
	reply, err := c.call(a, "GET /v2/leaderboard/"+c.run+"-ranking/owner/"+a.id+"?limit=10", "")
	if err != nil {
		return err
	}
	rank, _ := field(reply, "rank")
	first, _ := strconv.Atoi(string(rank))
	first--
	ok := max(0, a.index-count+1) <= first && first <= min(a.index, len(c.accounts)-count)
	var owner, score []byte
	owners, points, ranks := reply, reply, reply
	for i := first; i < first+count && ok; i++ {
		owner, owners = field(owners, "owner_id")
		score, points = field(points, "score")
		rank, ranks = field(ranks, "rank")
		ok = string(owner) == c.accounts[i].id && string(rank) == strconv.Itoa(i+1) &&
			string(score) == strconv.Itoa(len(c.accounts)-i)
	}
	if !ok {
		return wrong(reply, "%d records around rank %d", count, a.index+1)
	}
	return nil
}

// play calls the function that reads a save, writes it, pays coins and submits a score.
func play(function string) action {
	return func(c *client, a *account) error {
		a.Level, a.Coins = a.Level+1, a.Coins+10
		reply, err := c.rpc(a, function, `{"board":"`+c.run+`-scores","score":`+a.improve()+`}`)
		var got progress
		if err == nil && (json.Unmarshal(reply, &got) != nil || got != a.progress) {
			return wrong(reply, "%+v", a.progress)
		}
		return err
	}
}

// readProgress reads back everything that play writes.
func (c *client) readProgress(a *account) error {
	reply, err := c.call(a, "GET /v2/account", "")
	if err != nil {
		return err
	}
	var got struct{ Wallet string }
	var wallet progress
	if json.Unmarshal(reply, &got) != nil || json.Unmarshal([]byte(got.Wallet), &wallet) != nil ||
		wallet.Coins != a.Coins {
		return wrong(reply, "%d coins", a.Coins)
	}
	return cmp.Or(c.readSave(a), c.readScore(a))
}
