package v1

func (s *Server) incidentRoutes() []route { return nil }
