"""What happened to a node itself: its boots, its daemons and their complaints."""
