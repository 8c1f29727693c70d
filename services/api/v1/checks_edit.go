package v1

func (s *Server) checkRoutes() []route { return nil }
