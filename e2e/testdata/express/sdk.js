// Calls the API at API_URL with a real client, whose name is the argument. The client keeps its default retries.
// The program prints "ready", reads the key from stdin, and prints the answer or the status of the error.
import { text } from 'node:stream/consumers';
import got from 'got';
import OpenAI from 'openai';

const baseURL = process.env.API_URL;
if (!baseURL) throw new Error('API_URL is missing; set it to the URL of the gateway');

/** @type {Record<string, (key: string) => Promise<void>>} */
const clients = {
  async openai(apiKey) {
    const messages = [{ role: /** @type {const} */ ('user'), content: 'Hello' }];
    const parts = await new OpenAI({ baseURL, apiKey }).chat.completions.create({ model: 'mock', messages, stream: true });
    for await (const part of parts) console.log(part.choices[0].delta.content);
  },

  async got(key) {
    console.log(await got(`${baseURL}/models`, { headers: { authorization: `Bearer ${key}` } }).text());
  },
};

console.log('ready');
try {
  await clients[process.argv[2]](await text(process.stdin));
} catch (/** @type {any} */ error) {
  console.log('failed:', error.status ?? error.response?.statusCode ?? error.message);
}
