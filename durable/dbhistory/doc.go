// Package dbhistory makes all nodes of a cluster use one history of their database at a time, and
// finds the commits that a change of history has lost. A history forks when a standby is promoted,
// an old primary returns or a backup is restored.
//
// The cluster agrees on a Choice, which names one running server. Even a restart of that server
// needs a new choice, because a node cannot tell a restart from a copy. Any node can move the
// cluster (move.go), once no node reaches the chosen server:
//
//  1. It picks a successor (successor.go), and commits a pending Choice.
//  2. It sends that choice to every live node, which stops using the old server.
//  3. It compares the new server with the nodes' marks, and records a Loss if one is missing.
//  4. It commits the active Choice. Each node checks its own mark, and resumes.
//
// Each node rewrites its mark in the database every second (marks.go). That also reveals a database
// that was restored inside a running server.
//
// Open connections keep their server when a host name moves. So each node also opens a new
// connection to every address of its URL every five seconds (survey.go). While it finds a second
// server that may succeed the chosen one, it refuses writes, which that server would not have. That
// alone never moves the cluster: the name may move back.
//
// Invariants:
//
//	H1  Two servers never acknowledge writes side by side. A node checks Admits after each commit,
//	    and a node that step 2 leaves out as dead has lost Cluster.InContact before.
//	H2  The numbers of a node's marks never go back, even if the database does. So every other
//	    history, earlier or later, is missing the node's last mark.
//	H3  A node acknowledges no write on a new server before it has looked for a loss there.
//
// A loss goes unnoticed if it is shorter than a second, and the nodes that acknowledged its commits
// crash within that second. It also does while all nodes that ran during it stay down.
//
// A Keeper is safe for concurrent use. One goroutine takes the steps. Two more save the state and
// survey the hosts, so that a slow disk or a dead standby does not delay the marks.
package dbhistory
