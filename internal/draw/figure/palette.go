package figure

import (
	"image"
	"image/color"
)

// paletted converts an image with at most 256 colors to a paletted image, which is smaller. It returns other images
// unchanged.
func paletted(img image.Image) image.Image {
	rgba, ok := img.(*image.RGBA)
	if !ok {
		return img
	}
	small := image.NewPaletted(rgba.Rect, nil)
	index := map[color.RGBA]uint8{}
	for y := range rgba.Rect.Dy() {
		from, to := rgba.Pix[y*rgba.Stride:], small.Pix[y*small.Stride:]
		for x := range rgba.Rect.Dx() {
			if x > 0 && [4]byte(from[4*x:]) == [4]byte(from[4*(x-1):]) { // most pixels are like their neighbors
				to[x] = to[x-1]
				continue
			}
			c := color.RGBA{from[4*x], from[4*x+1], from[4*x+2], from[4*x+3]}
			i, ok := index[c]
			if !ok {
				if len(index) == 256 {
					return img
				}
				i = uint8(len(index))
				index[c] = i
				small.Palette = append(small.Palette, c)
			}
			to[x] = i
		}
	}
	return small
}
