package web

import "testing"

// TestControl checks the address filter without opening any connection.
func TestControl(t *testing.T) {
	public := []string{"93.184.215.14:443", "[2606:2800:21f:cb07::1]:443", "172.32.0.1:80", "[::ffff:8.8.8.8]:53"}
	private := []string{
		"127.0.0.1:80", "127.8.8.8:80", "[::1]:80", "0.0.0.0:80", "[::]:80", "10.0.0.1:80", "172.16.0.1:80",
		"192.168.1.1:80", "169.254.169.254:80", "[fe80::1%eth0]:80", "[fd00:ec2::254]:80", "100.100.100.200:80",
		"192.0.0.192:80", "168.63.129.16:80", "224.0.0.1:80", "255.255.255.255:80", "[ff02::1]:80",
		"[::ffff:127.0.0.1]:80", "[64:ff9b::7f00:1]:80", "[2002:7f00:1::]:80", "[::7f00:1]:80", "[2001:0:1::]:80",
	}
	by := New(Options{Hosts: []string{"game.example", "10.0.0.1", "[::1]"}}, nil)
	all := New(Options{Private: true}, nil)
	for _, address := range public {
		if err := by.control("tcp", address, nil); err != nil {
			t.Error(err)
		}
	}
	for _, address := range private {
		is := address == "10.0.0.1:80" || address == "[::1]:80"
		if err := by.control("tcp", address, nil); (err == nil) != is {
			t.Errorf("%s: %v", address, err)
		}
		if err := all.control("tcp", address, nil); err != nil {
			t.Errorf("%s, and private ones are allowed: %v", address, err)
		}
	}
	if by.control("tcp", "game.example:80", nil) == nil {
		t.Error("a host name was accepted as an address")
	}
}
