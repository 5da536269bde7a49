/** The notes that every user has, with their first text. */
export const SAMPLES = {
  Picnic: 'Picnic list\nFresh bread\nLemonade\nA big blanket',
  Books: 'Books to read\nEmma\nMoby-Dick',
  Ideas: '',
};
