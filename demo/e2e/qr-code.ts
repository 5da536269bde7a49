import { createRequire } from 'node:module';
import type { Locator } from '@playwright/test';
import type jsqr from 'jsqr';

const decoderFile = createRequire(import.meta.url).resolve('jsqr');

/** Decodes the QR code in a screenshot of the element. Returns `null` if there is none. */
export async function readCode(part: Locator): Promise<string | null> {
  const picture = (await part.screenshot()).toString('base64');
  const page = part.page();
  await page.addScriptTag({ path: decoderFile });
  return page.evaluate(async (base64) => {
    const image = new Image();
    image.src = `data:image/png;base64,${base64}`;
    await image.decode();
    const canvas = new OffscreenCanvas(image.width, image.height);
    const context = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D;
    context.drawImage(image, 0, 0);
    const { data, width, height } = context.getImageData(0, 0, image.width, image.height);
    const { jsQR } = globalThis as unknown as { jsQR: typeof jsqr };
    // Require dark on light, as many scanners do.
    return jsQR(data, width, height, { inversionAttempts: 'dontInvert' })?.data ?? null;
  }, picture);
}
