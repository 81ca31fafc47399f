component-maxscale = MaxScale
