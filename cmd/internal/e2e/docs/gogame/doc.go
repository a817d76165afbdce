// Package gogame is the Go module from which the manual quotes its examples of server code.
package gogame
