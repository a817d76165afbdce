// Package client is Throng's Go SDK, for games and backends.
//
//	player, err := client.Dial(ctx, addr, client.Options{
//		Credential: client.Custom("player-0001"),
//	})
//	if err != nil {
//		log.Fatal(err)
//	}
//	defer player.Close()
//
//	_, err = player.Submit(ctx, leaderboard.SubmitRequest{Board: "weekly", Score: 4200})
//	if err != nil {
//		log.Fatal(err)
//	}
//	room, err := player.Join(ctx, "lobby", client.JoinOptions{})
//
// A Client logs in once and reconnects automatically until Close. The main methods are:
//
//	boards     Submit, Page, Around, Owners; for backends, CreateBoard (grid/leaderboard)
//	chat       Join, then Room.Next and Room.Send; Client.Room without joining (grid/chat)
//	matches    Play, then Match.Call, Match.SendMessage and Match.Next; Watch, by id or code,
//	           for a spectator, who only reads (grid/authoritative)
//	parties    CreateParty, JoinParty, then Party.Next and Party.Send (grid/party)
//	players    Users, UpdateProfile, Wallet, FindAccount, DeleteAccount; for backends,
//	           UpdateWallets, Ledger, Ban, Unban, Shadow (grid/profile, grid/wallet, grid/account)
//	storage    WriteObjects, ReadObjects, ListObjects, DeleteObjects (grid/storage)
//	presence   Stream.Presences, Stream.Count, Track, TrackStatus, Online (grid/presence)
//	pipelining Batch
//
// Users are identified by id. Rename and SetDisplayName change the names that other players see.
//
// # Errors and retries
//
// Errors have type *fault.Error. If Unknown is false, the call had no effect. If it is true, a
// write may have been applied.
//
// After losing a connection, the client reconnects with backoff and resends writes with their
// original request ids, which the server deduplicates. It also retries errors that the server marks
// as retryable. Retries stop when the call's context ends or after RetryFor. If no node accepts a
// call within Options.Patience, it fails with fault.Unavailable, or with fault.ResourceExhausted
// when disk or memory is full.
//
// # Reconnecting
//
// The client resumes its session and streams after a reconnect, and calls Options.Disconnected and
// Options.Reconnected. An expired credential can still resume a live session. To open a new session
// the client calls Options.NewCredential or, if that is nil, uses tokens that it fetched earlier.
// If the server rejects every credential, calls fail with fault.Unauthenticated until
// SetCredential.
//
// In a cluster, the session may move to the node of its match. That calls no callback, and loses no
// message. Only Stats.Moves and Trace show it.
//
// Close ends the session. Suspend keeps it for a program that will restart; see Options.Resume.
//
// # Implementation
//
// Writes and reads each have a sliding window of at most grid.RequestsMax outstanding calls. The
// writer goroutine takes as many queued calls as the windows allow, numbers them and sends them in
// one system call, so concurrent calls share packets. The reader goroutine matches replies to calls
// and wakes the callers. A Batch queues many calls at once and wakes its caller once.
//
// # Invariants
//
//	I1  A write keeps its sequence number across retries and completes exactly once.
//	I2  The low-water mark sent with a write never exceeds an outstanding sequence number.
//	I3  A call that was sent and then abandoned (its context ended) stays in the window
//	    until its reply arrives or the connection ends, so the server's limit on
//	    outstanding requests is never exceeded.
//	I4  No goroutine outlives Close, unless it is running an application callback or closing
//	    the connection of a cancelled attempt.
//
// # Concurrency
//
// Client.mu guards the windows and their calls. No other lock is taken and no system call is made
// while it is held. The reader goroutine (run) manages connections; each connection has its own
// writer goroutine.
package client
