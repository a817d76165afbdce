apiVersion: v2
name: throng
description: A cluster of the Throng game server
type: application
version: 0.1.0
