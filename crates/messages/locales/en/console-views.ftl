## The web console: views
