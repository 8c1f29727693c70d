package main

import "github.com/dmonitor/dmonitor/internal/view"

var ask, askNodes = view.ReadStatus, view.ReadNodes
